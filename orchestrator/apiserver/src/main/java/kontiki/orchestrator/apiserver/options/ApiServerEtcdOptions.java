package kontiki.orchestrator.apiserver.options;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import kontiki.base.text.GoDurationParser;
import kontiki.orchestrator.apiserver.ApiServerConfiguration.Store;
import kontiki.orchestrator.apiserver.ApiServerConfiguration.StoreTls;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Flags for connecting to the datastore. */
public final class ApiServerEtcdOptions {
  private static final String TLS_FLAGS = "--etcd-cafile, --etcd-certfile and --etcd-keyfile";

  @Option(
      names = "--etcd-servers",
      required = true,
      split = ",",
      paramLabel = "URL",
      description =
          "Comma-separated etcd endpoints, each as https://HOST:PORT. An http:// URL connects"
              + " without encryption or authentication.")
  private List<String> servers = List.of();

  @Option(
      names = "--etcd-cafile",
      paramLabel = "FILE",
      description = "CA of the etcd serving certificates. Required for https://.")
  private @Nullable Path caFile;

  @Option(
      names = "--etcd-certfile",
      paramLabel = "FILE",
      description = "Client certificate for connecting to etcd. Required for https://.")
  private @Nullable Path certificate;

  @Option(
      names = "--etcd-keyfile",
      paramLabel = "FILE",
      description = "Private key of the etcd client certificate.")
  private @Nullable Path key;

  @Option(
      names = "--etcd-compaction-interval",
      defaultValue = "5m",
      paramLabel = "DURATION",
      description = {
        "How long etcd history is kept if it fits the quota (default: 5m); 0 disables compaction"
            + " by this server.",
        "Limits how far back 'kontiki ctl history' and 'undo' can go."
      })
  private String compactionInterval = "5m";

  public Store store() {
    List<URI> endpoints = servers.stream().map(ApiServerEtcdOptions::endpoint).toList();
    return new Store(
        endpoints,
        tls(endpoints),
        GoDurationParser.parseUnsigned("--etcd-compaction-interval", compactionInterval));
  }

  private @Nullable StoreTls tls(List<URI> endpoints) {
    if (endpoints.stream().map(URI::getScheme).distinct().count() > 1) {
      throw new IllegalArgumentException("--etcd-servers: use either https:// or http:// for all");
    }
    if (endpoints.getFirst().getScheme().equals("http")) {
      if (caFile != null || certificate != null || key != null) {
        throw new IllegalArgumentException(
            "--etcd-servers: http:// does not use " + TLS_FLAGS + ": use https://, or remove them");
      }
      return null;
    }
    if (caFile == null || certificate == null || key == null) {
      throw new IllegalArgumentException("--etcd-servers: https:// requires " + TLS_FLAGS);
    }
    return new StoreTls(
        ApiServerFlagParser.file("--etcd-cafile", caFile),
        ApiServerFlagParser.file("--etcd-certfile", certificate),
        ApiServerFlagParser.file("--etcd-keyfile", key));
  }

  private static URI endpoint(String text) {
    URI uri = ApiServerFlagParser.uri("--etcd-servers", text);
    if (text.matches("https?://.*") && uri.getHost() != null && uri.getPort() > 0) {
      return uri;
    }
    throw new IllegalArgumentException(
        "--etcd-servers: \"" + text + "\" is not of the form https://HOST:PORT");
  }
}
