package kontiki.orchestrator.apiserver.options;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import kontiki.orchestrator.apiserver.ApiServerConfiguration.Store;
import picocli.CommandLine.Option;

/** Flags for connecting to the datastore. */
public final class ApiServerEtcdOptions {
  @Option(
      names = "--etcd-servers",
      required = true,
      split = ",",
      paramLabel = "URL",
      description = "Comma-separated etcd endpoints, each as https://HOST:PORT.")
  private List<String> servers = List.of();

  @Option(
      names = "--etcd-cafile",
      required = true,
      paramLabel = "FILE",
      description = "CA of the etcd serving certificates.")
  private Path caFile = Path.of("");

  @Option(
      names = "--etcd-certfile",
      required = true,
      paramLabel = "FILE",
      description = "Client certificate for connecting to etcd.")
  private Path certificate = Path.of("");

  @Option(
      names = "--etcd-keyfile",
      required = true,
      paramLabel = "FILE",
      description = "Private key of the etcd client certificate.")
  private Path key = Path.of("");

  @Option(
      names = "--etcd-compaction-interval",
      defaultValue = "5m",
      paramLabel = "DURATION",
      description = {
        "How long etcd history is kept (default: 5m); 0 disables compaction by this server.",
        "Limits how far back 'kontiki ctl history' and 'undo' can go."
      })
  private String compactionInterval = "5m";

  public Store store() {
    return new Store(
        servers.stream().map(ApiServerEtcdOptions::endpoint).toList(),
        ApiServerFlagParser.file("--etcd-cafile", caFile),
        ApiServerFlagParser.file("--etcd-certfile", certificate),
        ApiServerFlagParser.file("--etcd-keyfile", key),
        ApiServerFlagParser.duration("--etcd-compaction-interval", compactionInterval));
  }

  private static URI endpoint(String text) {
    URI uri = ApiServerFlagParser.uri("--etcd-servers", text);
    if ("https".equals(uri.getScheme()) && uri.getHost() != null && uri.getPort() > 0) {
      return uri;
    }
    throw new IllegalArgumentException(
        "--etcd-servers: \"" + text + "\" is not of the form https://HOST:PORT");
  }
}
