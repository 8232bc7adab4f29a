package kontiki.tests.support;

import java.security.Provider;
import java.security.Security;
import org.jspecify.annotations.Nullable;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/**
 * Makes {@link SharedPrimesGenerator} the first RSA key generator of a JVM that runs tests. The
 * processes that tests start still use the JDK's generator.
 */
public final class FastKeysListener implements LauncherSessionListener {
  @Override
  public void launcherSessionOpened(LauncherSession session) {
    Security.insertProviderAt(new FastKeysProvider(), 1);
  }

  private static final class FastKeysProvider extends Provider {
    private static final long serialVersionUID = 1;

    FastKeysProvider() {
      super("FastTestKeys", "1", "RSA keys that share their primes");
      String name = SharedPrimesGenerator.class.getName();
      putService(
          new Service(this, "KeyPairGenerator", "RSA", name, null, null) {
            @Override
            public Object newInstance(@Nullable Object parameter) {
              return new SharedPrimesGenerator();
            }
          });
    }
  }
}
