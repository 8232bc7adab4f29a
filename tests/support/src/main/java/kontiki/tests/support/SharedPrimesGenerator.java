package kontiki.tests.support;

import static java.math.BigInteger.ONE;
import static java.security.spec.RSAKeyGenParameterSpec.F4;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.InvalidParameterException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGeneratorSpi;
import java.security.SecureRandom;
import java.security.spec.RSAPrivateCrtKeySpec;
import java.security.spec.RSAPublicKeySpec;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Generates valid RSA keys of 2,048 bits that all differ, from few primes. Each certificate
 * directory needs RSA keys, and the search for their primes would take up to half of a module's
 * test time. Here each pair of primes makes a key, so 1,000 keys need only 46 primes.
 *
 * <p>Anyone who has two of the public keys can compute the private keys, so they suit only tests.
 * For other sizes and parameters, the JDK goes on to its own generator. Thread-safe.
 */
final class SharedPrimesGenerator extends KeyPairGeneratorSpi {
  private static final int KEY_BITS = 2_048;
  private static final int PRIME_BITS = KEY_BITS / 2;

  private static final PrimePairs PAIRS = new PrimePairs();

  @Override
  public void initialize(int bits, @Nullable SecureRandom random) {
    if (bits != KEY_BITS) {
      throw new InvalidParameterException("only keys of " + KEY_BITS + " bits share primes");
    }
  }

  @Override
  public KeyPair generateKeyPair() {
    Pair pair = PAIRS.next();
    BigInteger p = pair.p();
    BigInteger q = pair.q();
    BigInteger modulus = p.multiply(q);
    BigInteger totient = p.subtract(ONE).multiply(q.subtract(ONE));
    BigInteger d = F4.modInverse(totient.divide(p.subtract(ONE).gcd(q.subtract(ONE))));
    var privateKey =
        new RSAPrivateCrtKeySpec(
            modulus, F4, d, p, q, d.mod(p.subtract(ONE)), d.mod(q.subtract(ONE)), q.modInverse(p));
    try {
      KeyFactory factory = KeyFactory.getInstance("RSA");
      return new KeyPair(
          factory.generatePublic(new RSAPublicKeySpec(modulus, F4)),
          factory.generatePrivate(privateKey));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the JDK rejects a generated RSA key", e);
    }
  }

  private record Pair(BigInteger p, BigInteger q) {}

  /** Pairs the newest prime with each earlier one, and then finds another. */
  private static final class PrimePairs {
    private final SecureRandom random = new SecureRandom();
    private final List<BigInteger> primes = new ArrayList<>();
    private int partner;

    synchronized Pair next() {
      while (partner >= primes.size() - 1) {
        primes.add(newPrime());
        partner = 0;
      }
      return new Pair(primes.getLast(), primes.get(partner++));
    }

    /** With the two highest bits of both primes set, their product has the full length. */
    private BigInteger newPrime() {
      BigInteger prime;
      do {
        prime =
            new BigInteger(PRIME_BITS, random)
                .setBit(PRIME_BITS - 1)
                .setBit(PRIME_BITS - 2)
                .nextProbablePrime();
      } while (prime.mod(F4).equals(ONE));
      return prime;
    }
  }
}
