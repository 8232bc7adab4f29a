FROM scratch
COPY busybox /busybox
ARG WORD=none
ENV WORD=$WORD
CMD ["/busybox", "sh", "-c", "echo $WORD"]
