package kontiki.kvstore.server.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CompletableFuture;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.mvcc.AnswerTooLargeException;
import kontiki.kvstore.server.simulation.SimulatedProcess;
import kontiki.kvstore.server.simulation.SimulationClock;
import org.junit.jupiter.api.Test;

class CallMemoryTest {
  private static final long MIB = 1 << 20;

  private final SimulationClock clock = new SimulationClock(1);

  /** The budget is 4 MiB. */
  private final ClientMemory budget = new ClientMemory(3 * MIB, new SimulatedProcess(clock));

  private CallMemory call() {
    return new CallMemory(budget, CallMemory.Protocol.GRPC);
  }

  @Test
  void smallCallsAreServedWhenTheBudgetIsUsedUp() {
    call().addRequest(4 * MIB + CallMemory.FREE_BYTES);
    CallMemory small = call();
    small.addRequest(CallMemory.FREE_BYTES);
    small.requireResponse(CallMemory.FREE_BYTES);
    assertThatThrownBy(() -> small.addRequest(1))
        .hasMessage(EtcdError.REQUEST_TOO_MANY_REQUESTS.message());
    assertThatThrownBy(() -> small.requireResponse(CallMemory.FREE_BYTES + 1))
        .isInstanceOf(CallMemory.ShortageException.class);
  }

  @Test
  void responseWaitsUntilAnotherIsSentWithoutBlockingSmallerOnes() {
    CallMemory first = call();
    CallMemory second = call();
    first.requireResponse(3 * MIB);
    CompletableFuture<Boolean> reserved = second.reserveResponse(2 * MIB);
    try (CallMemory third = call()) {
      assertThat(third.reserveResponse(MIB / 2)).isCompletedWithValue(true);
    }
    assertThat(reserved).isNotDone();
    first.close();
    assertThat(reserved).isCompletedWithValue(true);
    second.close();
    assertThat(budget.usedBytes()).isZero();
  }

  @Test
  void callsThatStopWaitingKeepNothing() {
    CallMemory holder = call();
    holder.requireResponse(3 * MIB);
    CompletableFuture<Boolean> timedOut = call().reserveResponse(2 * MIB);
    clock.advance(ClientMemory.MAX_WAIT.toMillis() + 1);
    assertThat(timedOut).isCompletedWithValue(false);
    CallMemory disconnected = call();
    CompletableFuture<Boolean> abandoned = disconnected.reserveResponse(2 * MIB);
    disconnected.close();
    holder.close();
    assertThat(abandoned).isCompletedWithValue(false);
    assertThat(budget.usedBytes()).isZero();
  }

  @Test
  void jsonResponsesCountTwice() {
    CallMemory json = new CallMemory(budget, CallMemory.Protocol.JSON);
    json.requireResponse(MIB);
    assertThat(budget.usedBytes()).isEqualTo(2 * MIB - CallMemory.FREE_BYTES);
    assertThatThrownBy(() -> json.requireResponse(2 * MIB))
        .isInstanceOf(AnswerTooLargeException.class);
  }
}
