package kontiki.orchestrator.apiserver.admission;

import java.util.random.RandomGenerator;

/** Generates short random name suffixes. The alphabet has no vowels, to avoid forming words. */
public final class RandomNameSuffix {
  private static final String ALPHABET = "bcdfghjklmnpqrstvwxz2456789";
  private static final int LENGTH = 5;

  private RandomNameSuffix() {}

  public static String next(RandomGenerator random) {
    StringBuilder suffix = new StringBuilder(LENGTH);
    for (int i = 0; i < LENGTH; i++) {
      suffix.append(ALPHABET.charAt(random.nextInt(ALPHABET.length())));
    }
    return suffix.toString();
  }
}
