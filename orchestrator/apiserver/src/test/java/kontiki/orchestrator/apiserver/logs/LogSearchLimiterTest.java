package kontiki.orchestrator.apiserver.logs;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.IntStream;
import kontiki.orchestrator.apiserver.authentication.ApiUserInfo;
import org.junit.jupiter.api.Test;

class LogSearchLimiterTest {
  private final LogSearchLimiter limiter = new LogSearchLimiter();

  private static ApiUserInfo account(String namespace, int number) {
    return ApiUserInfo.of("system:serviceaccount:" + namespace + ":account-" + number);
  }

  @Test
  void serviceAccountsOfANamespaceShareOneLimit() {
    IntStream.range(0, 8).forEach(i -> limiter.acquire(account("shop", i), 1));
    assertThatThrownBy(() -> limiter.acquire(account("shop", 8), 1))
        .hasMessageContaining("log searches (at most 8");
    limiter.release(account("shop", 0));
    limiter.acquire(account("shop", 8), 1);
  }

  @Test
  void errorsNameWhatIsSearched() {
    LogSearchLimiter events = new LogSearchLimiter("event", 8);
    IntStream.range(0, 8).forEach(i -> events.acquire(ApiUserInfo.of("user-" + i), 1));
    for (String user : List.of("user-0", "late")) {
      assertThatThrownBy(() -> events.acquire(ApiUserInfo.of(user), 1))
          .hasMessageContaining("too many concurrent event searches");
    }
  }

  @Test
  void keepsRoomForOtherUsersAndAdministrators() {
    IntStream.range(0, 32).forEach(i -> limiter.acquire(account("busy-" + i / 4, i), 1));
    assertThatThrownBy(() -> limiter.acquire(account("busy-0", 0), 1))
        .hasMessageContaining("later");
    IntStream.range(0, 32).forEach(i -> limiter.acquire(ApiUserInfo.of("user-" + i), 1));
    assertThatThrownBy(() -> limiter.acquire(ApiUserInfo.of("late"), 1))
        .hasMessageContaining("later");
    limiter.acquire(ApiUserInfo.of("admin", ApiUserInfo.MASTERS_GROUP), 1);
  }
}
