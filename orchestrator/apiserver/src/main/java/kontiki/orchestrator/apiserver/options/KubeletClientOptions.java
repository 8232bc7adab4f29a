package kontiki.orchestrator.apiserver.options;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import kontiki.orchestrator.apiserver.ApiServerConfiguration.Kubelets;
import kontiki.orchestrator.apiserver.outbound.KubeadmKubelets;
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

  @Option(
      names = "--kubeadm-nodes-before",
      paramLabel = "TIME",
      description =
          "Use the --kubeadm-kubelet-* flags for upstream kubelets whose Node was created before"
              + " this time. Set by 'kontiki migrate'.")
  private @Nullable Instant kubeadmNodesBefore;

  @Option(
      names = "--kubeadm-kubelet-client-certificate",
      paramLabel = "FILE",
      description = "Client certificate for connecting to the kubelets of kubeadm nodes.")
  private @Nullable Path kubeadmCertificate;

  @Option(
      names = "--kubeadm-kubelet-client-key",
      paramLabel = "FILE",
      description = "Private key of the client certificate for kubeadm nodes.")
  private @Nullable Path kubeadmKey;

  @Option(
      names = "--kubeadm-kubelet-insecure-tls",
      description =
          "Do not verify the serving certificates of kubeadm nodes. Default: verify them with the"
              + " client CA and the kubelets' CA.")
  private boolean kubeadmInsecure;

  /**
   * Returns the configuration, or null if none of the flags is set.
   *
   * @param clientCaFile verifies kubelets if they have no CA of their own. Kubernetes would skip
   *     the verification.
   */
  public @Nullable Kubelets kubelets(Path clientCaFile) {
    if (certificate == null && key == null && caFile == null && kubeadmNodesBefore == null) {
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
        ApiServerFlagParser.file("--kubelet-client-key", key),
        kubeadmKubelets(clientCaFile));
  }

  private @Nullable KubeadmKubelets kubeadmKubelets(Path clientCaFile) {
    if (kubeadmNodesBefore == null && kubeadmCertificate == null && kubeadmKey == null) {
      return null;
    }
    if (kubeadmNodesBefore == null || kubeadmCertificate == null || kubeadmKey == null) {
      throw new IllegalArgumentException(
          "--kubeadm-nodes-before, --kubeadm-kubelet-client-certificate and"
              + " --kubeadm-kubelet-client-key must be specified together");
    }
    List<Path> caFiles = caFile == null ? List.of(clientCaFile) : List.of(clientCaFile, caFile);
    return new KubeadmKubelets(
        kubeadmNodesBefore,
        ApiServerFlagParser.file("--kubeadm-kubelet-client-certificate", kubeadmCertificate),
        ApiServerFlagParser.file("--kubeadm-kubelet-client-key", kubeadmKey),
        kubeadmInsecure ? List.of() : caFiles);
  }
}
