package kontiki.node.gateway.password;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The hashes were generated with {@code openssl passwd}, {@code openssl sha1} and crypt(3). */
class HtpasswdHashTest {
  private static boolean matches(String hash, String password) {
    return HtpasswdHash.parse(hash)
        .orElseThrow()
        .matches(password.getBytes(StandardCharsets.UTF_8));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "$1$saltsalt$KhJsixuZP0mAb705KB9Yw.",
        "$apr1$saltsalt$m.RA6XHqcGgsWvAX2Ry15/",
        "$5$saltsalt$kGvChU/4DeuJMVC62CaGSyKUgDxi9rjRg3Lty7KqPK4",
        "$5$rounds=1200$xy$QNjVJlZ3EldwZpGhLTAMO9le1ckY4OCSPUNaHZuFfh2",
        "$6$saltsalt$vWxjE30Kk7UYpWbXmR2Ca.eA27aF3qB1swDMEmi53SnVWVc7kpybWxnFc13RjsTTOxpKkthNiH/123pw2HOMc1",
        "$2y$05$abcdefghijklmnopqrstuuNKTrdYIyJepeBe0WMJS4ZyMwX4aEJLK",
        "$2a$04$abcdefghijklmnopqrstuub.ZjCeFtaHcVNO3csJiht1Oa5O89F5e",
        "{SHA}/8wfRUGm8tTSBrWrjhQj2hPe5cw=",
        "{SSHA}/3wV0JJYw19v9+Wg5/t+vv0k7R9zYWx0",
        "abhfCpXqd4GrI"
      })
  void acceptsOnlyTheRightPassword(String hash) {
    byte[] password = "correct horse é".getBytes(StandardCharsets.UTF_8);
    assertThat(HtpasswdHash.parse(hash).orElseThrow().matches(password)).isTrue();
    assertThat(password).asString(StandardCharsets.UTF_8).isEqualTo("correct horse é");
    assertThat(matches(hash, "Correct horse é")).isFalse();
    assertThat(matches(hash, "")).isFalse();
    assertThat(matches(hash, hash)).isFalse();
  }

  @Test
  void acceptsPasswordsOfAnyUsualLength() {
    assertThat(matches("Z94txC3IL4BW2", "a")).isTrue();
    assertThat(
            matches(
                "$6$s$Ry4ZPOXCn8T2Vsfwu/WXZRluJIbjyELSq6ml2qfjBoLUw0RjK7drmwYPczkn3j4NYpDktoCI4V4Al5zm713vM.",
                "x".repeat(100)))
        .isTrue();
    String tooLong = "x".repeat(HtpasswdHash.MAX_PASSWORD_BYTES + 1);
    assertThat(matches("{PLAIN}" + tooLong, tooLong)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "secret",
        "{SHA}x",
        "$2y$13$abcdefghijklmnopqrstuuNKTrdYIyJepeBe0WMJS4ZyMwX4aEJLK",
        "$1$$KhJsixuZP0mAb705KB9Yw.",
        "$5$a+b$QNjVJlZ3EldwZpGhLTAMO9le1ckY4OCSPUNaHZuFfh2",
        // Commons Codec would take this salt for the number of rounds.
        "$5$rounds=999999999$QNjVJlZ3EldwZpGhLTAMO9le1ckY4OCSPUNaHZuFfh2",
        "$5$rounds=999999999$xy$QNjVJlZ3EldwZpGhLTAMO9le1ckY4OCSPUNaHZuFfh2"
      })
  void rejectsUnknownAndExpensiveHashes(String hash) {
    assertThat(HtpasswdHash.parse(hash)).isEmpty();
  }
}
