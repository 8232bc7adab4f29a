package kontiki.orchestrator.apiserver.options;

import java.nio.file.Path;
import kontiki.orchestrator.apiserver.ApiServerConfiguration.Kubelets;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Flags for connecting to kubelets. */
public final class KubeletClientOptions {
  @Option(
      names = "--kubelet-client-certificate",
      paramLabel = "FILE",
      description = "Client certificate for connecting to kubelets.")
  private @Nullable Path certificate;

  @Option(
      names = "--kubelet-client-key",
      paramLabel = "FILE",
      description = "Private key of the kubelet client certificate.")
  private @Nullable Path key;

  @Option(
      names = "--kubelet-certificate-authority",
      paramLabel = "FILE",
      description = "CA of the kubelets' serving certificates.")
  private @Nullable Path caFile;

  /** Returns the configuration, or null if none of the flags is set. */
  public @Nullable Kubelets kubelets() {
    if (certificate == null && key == null && caFile == null) {
      return null;
    }
    if (certificate == null || key == null || caFile == null) {
      throw new IllegalArgumentException(
          "--kubelet-client-certificate, --kubelet-client-key and --kubelet-certificate-authority"
              + " must be specified together");
    }
    return new Kubelets(
        ApiServerFlagParser.file("--kubelet-certificate-authority", caFile),
        ApiServerFlagParser.file("--kubelet-client-certificate", certificate),
        ApiServerFlagParser.file("--kubelet-client-key", key));
  }
}
