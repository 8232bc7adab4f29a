package kontiki.chaos.checker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import kontiki.chaos.history.Change;
import kontiki.chaos.history.ClientOperation;
import kontiki.chaos.history.HistoryEvent;
import kontiki.chaos.history.KeyObservation;
import kontiki.chaos.history.OperationOutcome;
import kontiki.chaos.history.RunHistory;
import org.junit.jupiter.api.Test;

/** Starts from a history that every checker accepts and injects one violation per test. */
class OrderCheckersTest {

  private static final Change FIRST = new Change(2, Change.Kind.PUT, "k", "a");
  private static final Change SECOND = new Change(3, Change.Kind.PUT, "k", "b");
  private static final Change LAST = new Change(4, Change.Kind.DELETE, "k", "");

  private static List<HistoryEvent> validHistory() {
    var events = new ArrayList<HistoryEvent>();
    events.add(new HistoryEvent.WatchOpened(0, 1, 2, "here"));
    call(events, new ClientOperation.Put("k", "a"), new OperationOutcome.Written(2));
    events.add(new HistoryEvent.WatchSaw(0, 1, FIRST));
    call(events, new ClientOperation.Put("k", "b"), new OperationOutcome.Unknown("timeout"));
    events.add(new HistoryEvent.WatchSaw(0, 1, SECOND));
    events.add(new HistoryEvent.WatchProgressed(0, 1, 3));
    call(
        events,
        new ClientOperation.Delete("k"),
        new OperationOutcome.Deleted(4, new KeyObservation.Present("b", 3)));
    call(events, new ClientOperation.Put("k", "c"), new OperationOutcome.Failed("refused"));
    events.add(new HistoryEvent.WatchSaw(0, 1, LAST));
    events.add(new HistoryEvent.Logged(0, FIRST));
    events.add(new HistoryEvent.Logged(0, SECOND));
    events.add(new HistoryEvent.Logged(0, LAST));
    events.add(new HistoryEvent.LogEnded(0, 4));
    return events;
  }

  private static int process;

  private static void call(
      List<HistoryEvent> events, ClientOperation operation, OperationOutcome outcome) {
    events.add(new HistoryEvent.Invoked(0, ++process, operation));
    events.add(new HistoryEvent.Returned(0, process, outcome));
  }

  private static CheckerVerdict check(HistoryChecker checker, Consumer<List<HistoryEvent>> fault) {
    var events = validHistory();
    fault.accept(events);
    return checker.check(new RunHistory(events));
  }

  private static void assertFound(HistoryChecker checker, Consumer<List<HistoryEvent>> fault) {
    assertThat(check(checker, fault)).isInstanceOf(CheckerVerdict.Invalid.class);
  }

  @Test
  void acceptsValidHistory() {
    for (var checker :
        List.of(new LostWriteChecker(), new RevisionOrderChecker(), new WatchDeliveryChecker())) {
      assertThat(check(checker, _ -> {})).isInstanceOf(CheckerVerdict.Valid.class);
    }
  }

  @Test
  void lostWritesDetectsLostAcknowledgedWrite() {
    assertFound(new LostWriteChecker(), events -> events.remove(new HistoryEvent.Logged(0, FIRST)));
    assertFound(new LostWriteChecker(), events -> events.remove(new HistoryEvent.Logged(0, LAST)));
    assertFound(
        new LostWriteChecker(),
        events ->
            events.replaceAll(event ->
                event.equals(new HistoryEvent.Logged(0, FIRST))
                    ? new HistoryEvent.Logged(0, new Change(1, Change.Kind.PUT, "k", "a"))
                    : event));
  }

  @Test
  void lostWritesDetectsPhantomWrite() {
    for (var phantom :
        List.of(
            new Change(5, Change.Kind.PUT, "k", "c"),
            new Change(5, Change.Kind.PUT, "k", "a"),
            new Change(5, Change.Kind.PUT, "other", "a"),
            new Change(5, Change.Kind.DELETE, "other", ""),
            new Change(4, Change.Kind.DELETE, "k", ""))) {
      assertFound(
          new LostWriteChecker(),
          events -> events.add(events.size() - 1, new HistoryEvent.Logged(0, phantom)));
    }
  }

  @Test
  void lostWritesIsUndecidedWithoutChangeLog() {
    assertThat(check(new LostWriteChecker(), events -> events.removeLast()))
        .isInstanceOf(CheckerVerdict.Undecided.class);
    assertThat(check(new WatchDeliveryChecker(), events -> events.removeLast()))
        .isInstanceOf(CheckerVerdict.Undecided.class);
  }

  @Test
  void revisionOrderDetectsDecreasingRevisions() {
    assertFound(
        new RevisionOrderChecker(),
        events ->
            call(
                events,
                new ClientOperation.Get("x"),
                new OperationOutcome.Read(3, KeyObservation.ABSENT)));
    assertFound(
        new RevisionOrderChecker(),
        events -> call(events, new ClientOperation.Put("x", "y"), new OperationOutcome.Written(4)));
    assertFound(
        new RevisionOrderChecker(),
        events ->
            call(
                events,
                new ClientOperation.Get("x"),
                new OperationOutcome.Read(9, new KeyObservation.Present("z", 10))));
  }

  @Test
  void revisionOrderDetectsRevisionSharedByConcurrentWrites() {
    assertFound(
        new RevisionOrderChecker(),
        events -> {
          events.add(new HistoryEvent.Invoked(0, 901, new ClientOperation.Put("x", "1")));
          events.add(new HistoryEvent.Invoked(0, 902, new ClientOperation.Put("y", "2")));
          events.add(new HistoryEvent.Returned(0, 901, new OperationOutcome.Written(9)));
          events.add(new HistoryEvent.Returned(0, 902, new OperationOutcome.Written(9)));
        });
  }

  @Test
  void watchOrderDetectsMissingDuplicateReorderedAndPhantomEvents() {
    var first = new HistoryEvent.WatchSaw(0, 1, FIRST);
    var second = new HistoryEvent.WatchSaw(0, 1, SECOND);
    assertFound(new WatchDeliveryChecker(), events -> events.remove(second));
    assertFound(new WatchDeliveryChecker(), events -> events.add(events.indexOf(first), first));
    assertFound(
        new WatchDeliveryChecker(),
        events -> {
          events.set(events.indexOf(first), new HistoryEvent.WatchSaw(0, 1, SECOND));
          events.set(events.lastIndexOf(second), first);
        });
    assertFound(
        new WatchDeliveryChecker(),
        events ->
            events.add(
                new HistoryEvent.WatchSaw(0, 1, new Change(5, Change.Kind.PUT, "k", "invented"))));
  }

  @Test
  void watchOrderDetectsViolatedProgressNotification() {
    assertFound(
        new WatchDeliveryChecker(),
        events -> events.add(1, new HistoryEvent.WatchProgressed(0, 1, 2)));
    assertFound(
        new WatchDeliveryChecker(),
        events -> events.add(new HistoryEvent.WatchProgressed(0, 1, 9)));
  }

  @Test
  void watchOrderAcceptsWatchThatStartsLateAndClosesEarly() {
    var verdict =
        check(
            new WatchDeliveryChecker(),
            events -> {
              events.add(new HistoryEvent.WatchOpened(0, 2, 3, "there"));
              events.add(new HistoryEvent.WatchSaw(0, 2, SECOND));
              events.add(new HistoryEvent.WatchClosed(0, 2, "cut"));
            });
    assertThat(verdict).isInstanceOf(CheckerVerdict.Valid.class);
  }
}
