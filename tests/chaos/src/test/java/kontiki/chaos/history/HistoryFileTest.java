package kontiki.chaos.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HistoryFileTest {

  private static final List<HistoryEvent> ONE_OF_EACH =
      List.of(
          new HistoryEvent.Started(0, -7, "3 members\n\"quoted\"", 1_700_000_000_000L),
          new HistoryEvent.Invoked(1, 1, new ClientOperation.Get("k")),
          new HistoryEvent.Returned(
              2, 1, new OperationOutcome.Read(5, new KeyObservation.Present("v", 4))),
          new HistoryEvent.Invoked(3, 1, new ClientOperation.Put("k", "ü")),
          new HistoryEvent.Returned(4, 1, new OperationOutcome.Written(6)),
          new HistoryEvent.Invoked(5, 1, new ClientOperation.CompareAndSet("k", "a", "b")),
          new HistoryEvent.Returned(6, 1, new OperationOutcome.Refused(6, KeyObservation.ABSENT)),
          new HistoryEvent.Invoked(7, 1, new ClientOperation.Delete("k")),
          new HistoryEvent.Returned(
              8, 1, new OperationOutcome.Deleted(7, new KeyObservation.Present("", 6))),
          new HistoryEvent.Invoked(9, 1, new ClientOperation.Get("k")),
          new HistoryEvent.Returned(10, 1, new OperationOutcome.Failed("refused")),
          new HistoryEvent.Invoked(11, 1, new ClientOperation.Get("k")),
          new HistoryEvent.Returned(12, 1, new OperationOutcome.Unknown("timeout")),
          new HistoryEvent.Invoked(
              12,
              1,
              new ClientOperation.Transaction(
                  List.of(
                      new TransactionStep.Read("k"),
                      new TransactionStep.Append("j", "7"),
                      new TransactionStep.Balance("a"),
                      new TransactionStep.Add("a", -5)))),
          new HistoryEvent.Returned(
              12,
              1,
              new OperationOutcome.Transacted(
                  9, List.of(new KeyObservation.Present("1 2", 8), KeyObservation.ABSENT))),
          new HistoryEvent.Invoked(12, 1, new ClientOperation.Lock(new LockStep.Grant("l", 2))),
          new HistoryEvent.Returned(12, 1, new OperationOutcome.Leased(9, 77, 2)),
          new HistoryEvent.Invoked(
              12, 1, new ClientOperation.Lock(new LockStep.KeepAlive("l", 77))),
          new HistoryEvent.Returned(12, 1, new OperationOutcome.Leased(9, 77, 0)),
          new HistoryEvent.Invoked(12, 1, new ClientOperation.Lock(new LockStep.Ask("l", 77))),
          new HistoryEvent.Returned(12, 1, new OperationOutcome.Unknown("timeout")),
          new HistoryEvent.Invoked(
              12, 2, new ClientOperation.Lock(new LockStep.Write("l", 77, 5, "v"))),
          new HistoryEvent.Invoked(12, 3, new ClientOperation.Lock(new LockStep.Revoke("l", 77))),
          new HistoryEvent.Invoked(12, 4, new ClientOperation.Lock(new LockStep.Look("l"))),
          new HistoryEvent.Invoked(12, 5, new ClientOperation.Api(new ApiStep.Get("pods/p"))),
          new HistoryEvent.Invoked(
              12, 6, new ClientOperation.Api(new ApiStep.Create("pods/p", "v"))),
          new HistoryEvent.Invoked(
              12, 7, new ClientOperation.Api(new ApiStep.Update("pods/p", 3, "w"))),
          new HistoryEvent.Invoked(12, 8, new ClientOperation.Api(new ApiStep.Delete("pods/p", 4))),
          new HistoryEvent.Invoked(12, 9, new ClientOperation.Api(new ApiStep.List("pods"))),
          new HistoryEvent.Invoked(
              12, 10, new ClientOperation.Api(new ApiStep.Settle("deployments/d", 2))),
          new HistoryEvent.Invoked(12, 11, new ClientOperation.Api(new ApiStep.Ask("services/s"))),
          new HistoryEvent.PodRan(13, "p-0", "uid", 12),
          new HistoryEvent.Faulted(13, "kill m1"),
          new HistoryEvent.WatchOpened(14, 2, 1, "https://127.0.0.1:1"),
          new HistoryEvent.WatchSaw(15, 2, new Change(6, Change.Kind.PUT, "k", "v")),
          new HistoryEvent.WatchProgressed(16, 2, 6),
          new HistoryEvent.WatchClosed(17, 2, "cut"),
          new HistoryEvent.Logged(18, new Change(7, Change.Kind.DELETE, "k", "")),
          new HistoryEvent.LogEnded(19, 7));

  @TempDir Path directory;

  @Test
  void roundTripsEveryEventType() throws Exception {
    var path = directory.resolve("h.jsonl");
    try (var file = HistoryFile.create(path)) {
      ONE_OF_EACH.forEach(file::append);
    }
    assertThat(HistoryFile.read(path).events()).isEqualTo(ONE_OF_EACH);
    assertThat(Files.readAllLines(path)).hasSameSizeAs(ONE_OF_EACH);
  }

  @Test
  void doesNotOverwriteExistingFile() throws Exception {
    var path = directory.resolve("h.jsonl");
    Files.writeString(path, "mine");
    assertThatThrownBy(() -> HistoryFile.create(path))
        .isInstanceOf(FileAlreadyExistsException.class);
    assertThat(path).hasContent("mine");
  }

  @Test
  void ignoresOnlyTruncatedLastLine() throws Exception {
    var path = directory.resolve("h.jsonl");
    String whole = HistoryCodec.print(ONE_OF_EACH.get(1));
    Files.writeString(path, whole + "\n" + whole.substring(0, 20));
    assertThat(HistoryFile.read(path).events()).containsExactly(ONE_OF_EACH.get(1));
    Files.writeString(path, "\n" + whole + "\n", StandardOpenOption.APPEND);
    assertThatThrownBy(() -> HistoryFile.read(path))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("h.jsonl:2");
  }

  @Test
  void pairsInvocationsWithReturnsAndLeavesOthersPending() {
    var calls = new RunHistory(ONE_OF_EACH.subList(0, 4)).calls();
    assertThat(calls)
        .containsExactly(
            new HistoryCall(
                1,
                new ClientOperation.Get("k"),
                1,
                2,
                new OperationOutcome.Read(5, new KeyObservation.Present("v", 4))),
            new HistoryCall(
                1,
                new ClientOperation.Put("k", "ü"),
                3,
                HistoryCall.NEVER,
                new OperationOutcome.Unknown("no answer was recorded")));
    assertThatThrownBy(() -> new RunHistory(ONE_OF_EACH.subList(2, 3)).calls())
        .hasMessageContaining("line 1");
  }
}
