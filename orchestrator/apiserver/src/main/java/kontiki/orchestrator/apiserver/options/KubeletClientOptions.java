package kontiki.orchestrator.apiserver.options;

import java.nio.file.Path;
import kontiki.orchestrator.apiserver.ApiServerConfiguration.Kubelets;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Option;

/** Flags for connecting to kubelets. */
public final class KubeletClientOptions {
  private static final Logger LOG = LoggerFactory.getLogger(KubeletClientOptions.class);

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
      description =
          "CA of the kubelets' serving certificates. Default: the first --client-ca-file.")
  private @Nullable Path caFile;

  /**
   * Returns the configuration, or null if none of the flags is set.
   *
   * @param clientCaFile verifies kubelets if they have no CA of their own. Kubernetes would skip
   *     the verification.
   */
  public @Nullable Kubelets kubelets(Path clientCaFile) {
    if (certificate == null && key == null && caFile == null) {
      return null;
    }
    if (certificate == null || key == null) {
      throw new IllegalArgumentException(
          "--kubelet-client-certificate and --kubelet-client-key must be specified together, and"
              + " --kubelet-certificate-authority requires them");
    }
    if (caFile == null) {
      LOG.warn(
          "--kubelet-certificate-authority is not set, so the serving certificates of kubelets must"
              + " be signed by {}",
          clientCaFile);
    }
    return new Kubelets(
        caFile == null
            ? clientCaFile
            : ApiServerFlagParser.file("--kubelet-certificate-authority", caFile),
        ApiServerFlagParser.file("--kubelet-client-certificate", certificate),
        ApiServerFlagParser.file("--kubelet-client-key", key));
  }
}
