package kontiki.kvstore.server;

import kontiki.kvstore.server.front.HttpAccessPolicy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Option;

/** Flags that restrict HTTP requests on the client URLs. */
final class HttpAccessOptions {
  private static final Logger LOG = LoggerFactory.getLogger(HttpAccessOptions.class);

  @Option(
      names = "--enable-grpc-gateway",
      arity = "0..1",
      fallbackValue = "true",
      paramLabel = "BOOL",
      description = "Serve the JSON gateway under /v3/. Default: true")
  boolean gateway = true;

  @Option(
      names = "--cors",
      converter = CommaList.Converter.class,
      paramLabel = "ORIGIN,...",
      description = "Web origins that may use the JSON gateway, or * for all. Default: none")
  CommaList origins = CommaList.EMPTY;

  @Option(
      names = "--host-whitelist",
      converter = CommaList.Converter.class,
      paramLabel = "HOST,...",
      description = "Host headers to accept in HTTP requests without TLS. Default: *, all")
  CommaList hosts = CommaList.EMPTY;

  HttpAccessPolicy policy() {
    if (gateway && origins.values().contains(HttpAccessPolicy.ANY)) {
      LOG.warn(
          "--cors=* lets any web page use the JSON gateway through a browser that can reach this"
              + " member");
    }
    return new HttpAccessPolicy(gateway, origins.values(), hosts.values());
  }
}
