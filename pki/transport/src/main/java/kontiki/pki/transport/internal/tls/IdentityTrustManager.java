package kontiki.pki.transport.internal.tls;

import java.util.function.Supplier;
import javax.net.ssl.X509ExtendedTrustManager;

/** Delegates to the trust manager of the identity's current generation. Thread-safe. */
public final class IdentityTrustManager extends ForwardingTrustManager {
  private final Supplier<TlsMaterial> identity;

  public IdentityTrustManager(Supplier<TlsMaterial> identity) {
    this.identity = identity;
  }

  @Override
  X509ExtendedTrustManager delegate() {
    return identity.get().trust();
  }
}
