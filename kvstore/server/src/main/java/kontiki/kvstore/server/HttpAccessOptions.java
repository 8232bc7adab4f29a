package kontiki.kvstore.server;

import java.util.List;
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
      description = "Web origins that may use the JSON gateway; * is ignored. Default: none")
  CommaList origins = CommaList.EMPTY;

  @Option(
      names = "--host-whitelist",
      converter = CommaList.Converter.class,
      paramLabel = "HOST,...",
      description = "Host headers to accept in HTTP requests without TLS. Default: *, all")
  CommaList hosts = CommaList.EMPTY;

  HttpAccessPolicy policy() {
    List<String> listed =
        origins.values().stream().filter(origin -> !origin.equals(HttpAccessPolicy.ANY)).toList();
    if (listed.size() < origins.values().size()) {
      LOG.warn(
          "--cors=* is ignored, because it would let any web page read and write keys: list the"
              + " origins, such as --cors=https://app.example.com");
    }
    return new HttpAccessPolicy(gateway, listed, hosts.values());
  }
}
