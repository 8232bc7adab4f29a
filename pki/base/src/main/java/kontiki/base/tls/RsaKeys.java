package kontiki.base.tls;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Generates RSA keys. Each takes some tenths of a second, so a command can start early on those it
 * will need. Thread-safe.
 */
public final class RsaKeys {
  private static final Queue<CompletableFuture<KeyPair>> PREPARED = new ConcurrentLinkedQueue<>();

  private RsaKeys() {}

  /** Generates keys in the background, for later calls of {@link #newKeys}. */
  public static void prepare(int count) {
    for (int i = 0; i < count; i++) {
      PREPARED.add(
          CompletableFuture.supplyAsync(
              RsaKeys::generate, task -> Thread.ofPlatform().daemon().name("rsa-key").start(task)));
    }
  }

  /** Returns a key pair that no other caller gets. */
  public static KeyPair newKeys() {
    CompletableFuture<KeyPair> prepared = PREPARED.poll();
    return prepared == null ? generate() : prepared.join();
  }

  private static KeyPair generate() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
      generator.initialize(2048);
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("RSA is not available in this JDK", e);
    }
  }
}
