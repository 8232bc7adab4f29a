package kontiki.orchestrator.apiserver.options;

import java.nio.file.Path;
import kontiki.orchestrator.apiserver.ApiServerConfiguration.FrontProxy;
import kontiki.orchestrator.apiserver.authentication.AuthenticationSettings.Proxy;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Flags for the client certificate used to call aggregated API servers. */
public final class AggregatorClientCertOptions {
  @Option(
      names = "--proxy-client-cert-file",
      paramLabel = "FILE",
      description = "Client certificate for calling aggregated API servers.")
  private @Nullable Path certificate;

  @Option(
      names = "--proxy-client-key-file",
      paramLabel = "FILE",
      description = "Private key of the proxy client certificate.")
  private @Nullable Path privateKey;

  /**
   * Returns the configuration, or null if neither flag is set.
   *
   * @param trustedProxy provides the CA that aggregated API servers use to verify the certificate
   * @param clientCaFile that CA, if no proxy is trusted
   */
  public @Nullable FrontProxy configuration(@Nullable Proxy trustedProxy, Path clientCaFile) {
    if (certificate == null && privateKey == null) {
      return null;
    }
    if (certificate == null || privateKey == null) {
      throw new IllegalArgumentException(
          "--proxy-client-cert-file and --proxy-client-key-file must be specified together");
    }
    return new FrontProxy(
        trustedProxy == null ? clientCaFile : trustedProxy.ca(),
        ApiServerFlagParser.file("--proxy-client-cert-file", certificate),
        ApiServerFlagParser.file("--proxy-client-key-file", privateKey));
  }
}
