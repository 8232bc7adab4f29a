package kontiki.kvstore.server.auth;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import kontiki.kvstore.mvcc.Applied;
import kontiki.kvstore.mvcc.AuthState;
import kontiki.kvstore.mvcc.Identity;
import org.junit.jupiter.api.Test;

class SimpleTokenProviderTest {
  private static final Identity ANN = new Identity("ann", AuthState.INITIAL.revision());

  private long now = Long.MAX_VALUE - Duration.ofSeconds(200).toNanos();
  private final SimpleTokenProvider tokens =
      new SimpleTokenProvider(Duration.ofSeconds(300), () -> now);

  @Test
  void eachUseResetsTtl() {
    issue("ann", "t.1");
    advanceClock(299);
    assertThat(bearer("t.1")).isEqualTo(ANN);
    advanceClock(299);
    assertThat(bearer("t.1")).isEqualTo(ANN);
    advanceClock(300);
    assertThat(bearer("t.1")).isNull();
  }

  @Test
  void usingOneTokenDoesNotExtendOthers() {
    issue("ann", "t.1");
    issue("ann", "t.2");
    advanceClock(200);
    assertThat(bearer("t.1")).isEqualTo(ANN);
    advanceClock(100);
    assertThat(bearer("t.2")).isNull();
    assertThat(bearer("t.1")).isEqualTo(ANN);
  }

  @Test
  void revokesOnlyTokensOfGivenUser() {
    issue("ann", "a.1");
    issue("bob", "b.1");
    tokens.applied(List.of(new Applied.TokenChange.Taken("bob")));
    assertThat(bearer("b.1")).isNull();
    assertThat(bearer("a.1")).isEqualTo(ANN);
    tokens.applied(List.of(new Applied.TokenChange.AllTaken()));
    assertThat(bearer("a.1")).isNull();
    issue("ann", "a.2");
    tokens.replaced();
    assertThat(bearer("a.2")).isNull();
  }

  @Test
  void limitsNumberOfTokens() {
    for (int i = 0; i <= SimpleTokenProvider.MAX_TOKENS; i++) {
      issue("ann", "t." + i);
    }
    assertThat(bearer("t.0")).isNull();
    assertThat(bearer("t.1")).isEqualTo(ANN);
  }

  @Test
  void tokenContainsIssuingLogIndex() {
    assertThat(SimpleTokenProvider.indexOf("abc.17")).isEqualTo(17);
    assertThat(SimpleTokenProvider.indexOf("abc")).isEqualTo(-1);
    assertThat(SimpleTokenProvider.indexOf("a.b.c")).isEqualTo(-1);
    assertThat(tokens.newPrefix()).hasSize(16).isNotEqualTo(tokens.newPrefix());
  }

  private void issue(String user, String token) {
    tokens.applied(List.of(new Applied.TokenChange.Given(user, token)));
  }

  private Identity bearer(String token) {
    return tokens.verify(token, AuthState.INITIAL);
  }

  private void advanceClock(int seconds) {
    now += Duration.ofSeconds(seconds).toNanos();
  }
}
