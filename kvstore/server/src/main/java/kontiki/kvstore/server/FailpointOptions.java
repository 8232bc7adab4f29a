package kontiki.kvstore.server;

import java.io.IOException;
import java.nio.file.Path;
import kontiki.kvstore.server.failpoint.Failpoints;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Flags that inject failures for testing. No failpoint is active without them. */
final class FailpointOptions {
  @Option(
      names = "--failpoints",
      paramLabel = "NAME=ACTION",
      description =
          "For tests: inject a failure at this point; see docs/development/failpoints.md. Not an"
              + " etcd flag.")
  @Nullable String failpoints;

  @Option(
      names = "--failpoints-file",
      paramLabel = "FILE",
      description = "Like --failpoints, from a file that is reloaded on change. Not an etcd flag.")
  @Nullable Path file;

  void arm() {
    try {
      if (failpoints != null) {
        Failpoints.arm(failpoints);
      }
      if (file != null) {
        Failpoints.watchFile(file);
      }
    } catch (IllegalArgumentException e) {
      throw new EtcdMemberStartException("--failpoints: " + e.getMessage(), e);
    } catch (IOException e) {
      throw new EtcdMemberStartException("--failpoints-file: cannot read " + e.getMessage(), e);
    }
  }
}
