package kontiki.orchestrator.controllers.certificates;

import java.time.Duration;
import java.util.Map;
import kontiki.pki.ca.RequestSigner;

/**
 * The configuration for signing approved CSRs.
 *
 * @param authorities the CA of each signer; CSRs for other signers are ignored
 * @param longest the maximum validity of a certificate, which is also the default
 */
public record SigningOptions(Map<Signer, RequestSigner> authorities, Duration longest) {
  /** Options that disable signing. */
  public static final SigningOptions NONE = new SigningOptions(Map.of(), Duration.ofDays(365));
}
