package kontiki.orchestrator.apiserver.authentication;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import kontiki.orchestrator.apiserver.authentication.AuthenticationSettings.Issuer;
import kontiki.orchestrator.apiserver.reload.InUse;
import kontiki.pki.transport.HttpsClient;
import kontiki.pki.transport.TlsIdentity;

/** Authenticates ID tokens from the currently trusted OpenID Connect issuers. Thread-safe. */
public final class IssuedTokens implements TokenAuthenticator, AutoCloseable {
  private static final Duration KEYS_WITHIN = Duration.ofMinutes(1);

  private final InstantSource clock;
  private final InUse<Issuers> issuers;

  private record Issuers(List<OidcTokens> all) implements InUse.Part {
    @Override
    public void close() {
      all.forEach(OidcTokens::close);
    }
  }

  public IssuedTokens(List<Issuer> first, InstantSource clock) {
    this.clock = clock;
    this.issuers = new InUse<>(open(first));
  }

  private Issuers open(List<Issuer> settings) {
    List<HttpsClient> clients = new ArrayList<>();
    for (Issuer each : settings) {
      clients.add(HttpsClient.create(TlsIdentity.ofPem(null, null, each.authority())));
    }
    List<OidcTokens> all = new ArrayList<>();
    for (Issuer each : settings) {
      all.add(new OidcTokens(each.issuer(), clients.get(all.size()), clock));
    }
    return new Issuers(all);
  }

  /**
   * Switches to new issuers once the keys of each have been fetched. Must not be called
   * concurrently.
   *
   * @throws IOException if the keys are not fetched in time; the previous issuers then stay in use
   */
  public void replace(List<Issuer> settings) throws IOException, InterruptedException {
    Issuers next = open(settings);
    boolean complete = false;
    try {
      long deadline = System.nanoTime() + KEYS_WITHIN.toNanos();
      for (OidcTokens each : next.all()) {
        each.awaitKeys(deadline - System.nanoTime());
      }
      complete = true;
    } finally {
      if (!complete) {
        next.close();
      }
    }
    issuers.replace(next);
  }

  @Override
  public Optional<Bearer> authenticate(String token, List<String> audiences) {
    return TokenAuthenticator.first(issuers.get().all(), token, audiences);
  }

  @Override
  public void close() {
    issuers.close();
  }
}
