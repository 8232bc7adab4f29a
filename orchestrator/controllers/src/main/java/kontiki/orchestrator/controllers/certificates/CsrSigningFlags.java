package kontiki.orchestrator.controllers.certificates;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.component.DurationFlag;
import kontiki.pki.ca.RequestSigner;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The {@code --cluster-signing-*} flags, which configure the CAs that sign approved CSRs. */
public final class CsrSigningFlags {
  private static final String CLIENT = "--cluster-signing-kube-apiserver-client";
  private static final String KUBELET_CLIENT = "--cluster-signing-kubelet-client";
  private static final String KUBELET_SERVING = "--cluster-signing-kubelet-serving";
  private static final String NODE_TO_NODE = "--cluster-signing-node-to-node";
  private static final String ALL = "--cluster-signing";

  @Option(
      names = ALL + "-cert-file",
      paramLabel = "FILE",
      description =
          "CA certificate for all three client and kubelet signers, instead of one for each.")
  private @Nullable Path sharedCertificate;

  @Option(
      names = ALL + "-key-file",
      paramLabel = "FILE",
      description = "Private key of --cluster-signing-cert-file.")
  private @Nullable Path sharedKey;

  @Option(
      names = CLIENT + "-cert-file",
      paramLabel = "FILE",
      description =
          "CA certificate that signs API server client certificates. Default: no signing.")
  private @Nullable Path clientCertificate;

  @Option(
      names = CLIENT + "-key-file",
      paramLabel = "FILE",
      description = "Private key of the API server client CA.")
  private @Nullable Path clientKey;

  @Option(
      names = KUBELET_CLIENT + "-cert-file",
      paramLabel = "FILE",
      description = "CA certificate that signs kubelet client certificates.")
  private @Nullable Path kubeletClientCertificate;

  @Option(
      names = KUBELET_CLIENT + "-key-file",
      paramLabel = "FILE",
      description = "Private key of the kubelet client CA.")
  private @Nullable Path kubeletClientKey;

  @Option(
      names = KUBELET_SERVING + "-cert-file",
      paramLabel = "FILE",
      description = "CA certificate that signs kubelet serving certificates.")
  private @Nullable Path kubeletServingCertificate;

  @Option(
      names = KUBELET_SERVING + "-key-file",
      paramLabel = "FILE",
      description = "Private key of the kubelet serving CA.")
  private @Nullable Path kubeletServingKey;

  @Option(
      names = NODE_TO_NODE + "-cert-file",
      paramLabel = "FILE",
      description = "CA certificate that signs node-to-node certificates.")
  private @Nullable Path nodeToNodeCertificate;

  @Option(
      names = NODE_TO_NODE + "-key-file",
      paramLabel = "FILE",
      description = "Private key of the node-to-node CA.")
  private @Nullable Path nodeToNodeKey;

  @Option(
      names = "--cluster-signing-duration",
      defaultValue = "8760h",
      paramLabel = "DURATION",
      converter = DurationFlag.class,
      description = "Maximum validity of signed certificates (default: 8760h, a year).")
  private Duration maxDuration = CsrSigningOptions.NONE.maxDuration();

  /** Returns the options, or throws IllegalArgumentException naming the invalid flag. */
  public CsrSigningOptions options() {
    Map<CsrSigner, RequestSigner> cas = new EnumMap<>(CsrSigner.class);
    add(cas, CsrSigner.CLIENT, CLIENT, clientCertificate, clientKey);
    add(cas, CsrSigner.KUBELET_CLIENT, KUBELET_CLIENT, kubeletClientCertificate, kubeletClientKey);
    add(
        cas,
        CsrSigner.KUBELET_SERVING,
        KUBELET_SERVING,
        kubeletServingCertificate,
        kubeletServingKey);
    if (!cas.isEmpty() && (sharedCertificate != null || sharedKey != null)) {
      throw new IllegalArgumentException(
          ALL
              + "-cert-file and "
              + ALL
              + "-key-file cannot be combined with the files of a single client or kubelet signer");
    }
    for (CsrSigner signer :
        List.of(CsrSigner.CLIENT, CsrSigner.KUBELET_CLIENT, CsrSigner.KUBELET_SERVING)) {
      add(cas, signer, ALL, sharedCertificate, sharedKey);
    }
    add(cas, CsrSigner.NODE_TO_NODE, NODE_TO_NODE, nodeToNodeCertificate, nodeToNodeKey);
    return new CsrSigningOptions(cas, maxDuration);
  }

  private static void add(
      Map<CsrSigner, RequestSigner> to,
      CsrSigner signer,
      String flag,
      @Nullable Path certificate,
      @Nullable Path key) {
    if (certificate == null && key == null) {
      return;
    }
    if (certificate == null || key == null) {
      throw new IllegalArgumentException(
          flag + "-cert-file and " + flag + "-key-file must be set together");
    }
    for (Path file : new Path[] {certificate, key}) {
      if (!Files.isReadable(file)) {
        throw new IllegalArgumentException(
            flag + ": file " + file + " does not exist or is not readable");
      }
    }
    to.put(signer, new RequestSigner(certificate, key));
  }
}
