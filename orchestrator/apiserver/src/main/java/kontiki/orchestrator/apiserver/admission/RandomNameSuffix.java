package kontiki.orchestrator.apiserver.admission;

import java.util.concurrent.ThreadLocalRandom;

/** Generates short random name suffixes. The alphabet has no vowels, to avoid forming words. */
final class RandomNameSuffix {
  private static final String ALPHABET = "bcdfghjklmnpqrstvwxz2456789";
  private static final int LENGTH = 5;

  private RandomNameSuffix() {}

  static String next() {
    StringBuilder suffix = new StringBuilder(LENGTH);
    for (int i = 0; i < LENGTH; i++) {
      suffix.append(ALPHABET.charAt(ThreadLocalRandom.current().nextInt(ALPHABET.length())));
    }
    return suffix.toString();
  }
}
