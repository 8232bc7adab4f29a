FROM localhost/compose-test
COPY --chown=1000:1000 count /www/cgi-bin/count
ARG UNIT=visits
ENV UNIT=$UNIT
USER 1000
CMD ["httpd", "-f", "-p", "8080", "-h", "/www"]
