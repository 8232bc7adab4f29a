package kontiki.orchestrator.controllers.certificates;

import java.time.Duration;
import java.util.Map;
import kontiki.pki.ca.RequestSigner;

/**
 * The configuration for signing approved CSRs.
 *
 * @param cas the CA of each signer; CSRs for other signers are ignored
 * @param maxDuration the maximum validity of a certificate, which is also the default
 */
public record CsrSigningOptions(Map<CsrSigner, RequestSigner> cas, Duration maxDuration) {
  /** Options that disable signing. */
  public static final CsrSigningOptions NONE =
      new CsrSigningOptions(Map.of(), Duration.ofDays(365));
}
