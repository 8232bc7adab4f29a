package kontiki.kvstore.server.parity;

import static kontiki.kvstore.server.parity.RangeChecks.ALL;

import com.google.protobuf.Message;
import java.util.Arrays;
import java.util.List;
import kontiki.kvstore.api.pb.WatchResponse;
import kontiki.kvstore.server.ParityCluster;

/** Parity checks for watches: request options, events and cancellation. */
final class WatchChecks {
  private WatchChecks() {}

  static List<ParityCheck> rows() {
    return List.of(
        ParityCheck.of(
            29,
            "watch: the created response comes first, and IDs start at 0",
            WatchChecks::created),
        ParityCheck.of(30, "watch: a key, a range, from-key, all keys", WatchChecks::forms),
        ParityCheck.of(31, "watch: from a past revision", WatchChecks::past),
        ParityCheck.of(32, "watch: from a future revision", WatchChecks::future),
        ParityCheck.of(
            33, "watch: at, before and after the compacted revision", WatchChecks::compacted),
        ParityCheck.of(34, "watch: invalid start revision, range or ID", WatchChecks::refused),
        ParityCheck.of(35, "watch: deletes, including those by a lease", WatchChecks::deletions),
        ParityCheck.of(36, "watch: many watchers on one stream", WatchChecks::many),
        ParityCheck.of(37, "watch: filters", WatchChecks::filters),
        ParityCheck.of(38, "watch: prev_kv", WatchChecks::previous),
        ParityCheck.of(39, "watch: fragments of 2 MiB", WatchChecks::fragments),
        ParityCheck.of(40, "watch: progress requests", WatchChecks::progress),
        ParityCheck.of(41, "watch: progress notifications when idle", WatchChecks::idle),
        ParityCheck.of(42, "watch: cancel", WatchChecks::cancel),
        ParityCheck.of(
            43, "watch: a transaction of 50 keys is one response", WatchChecks::transaction));
  }

  private static void created(ScriptSession session) {
    session.fill("a");
    var watch = session.open("Watch");
    for (String id : List.of("", " watch_id:2", "", "", " watch_id:9", "")) {
      watch.send("create_request { key:'a'" + id + " }").receive();
    }
    session.fill("a");
    for (int watcher = 0; watcher < 6; watcher++) {
      watch.message();
    }
    session.open("Watch").send("create_request { key:'a' }").receive();
  }

  private static void forms(ScriptSession session) {
    session.fill("a");
    for (String range :
        List.of(
            "key:'b'",
            "key:'b' range_end:'c'",
            "key:'b' range_end:'\\000'",
            ALL,
            "",
            "range_end:'\\000'",
            "range_end:'b'")) {
      var watch = session.open("Watch");
      watch.send("create_request { " + range + " }").receive();
      session.fill("a", "b", "b1", "c");
      // The last event marks where every watcher stops reading.
      watch.send("progress_request { }");
      StringBuilder received = new StringBuilder();
      String next = ResponseFormatter.text(watch.message());
      while (!next.contains("watch_id: -1")) {
        received.append(next).append("; ");
        next = ResponseFormatter.text(watch.message());
      }
      session.record("watch " + range, received);
    }
  }

  private static void past(ScriptSession session) {
    long first = ResponseFields.revision(session.send("Put key:'a' value:'1'"));
    session.fill("b", "a");
    session.send("DeleteRange key:'a'");
    session.fill("a");
    int[] left = {4, 3, 3, 2, 1};
    for (int passed = 0; passed < left.length; passed++) {
      var watch = session.open("Watch");
      watch.send("create_request { key:'a' start_revision:" + (first + passed) + " }").receive();
      watch.events(left[passed]);
    }
    var watch = session.open("Watch");
    watch.send("create_request { " + ALL + " start_revision:" + first + " }").receive();
    watch.events(5);
    session.fill("c", "d");
    watch.receive();
    watch.receive();
  }

  private static void future(ScriptSession session) {
    long now = ResponseFields.revision(session.send("Put key:'a' value:'1'"));
    var watch = session.open("Watch");
    watch.send("create_request { key:'a' start_revision:" + (now + 3) + " }").receive();
    watch.send("create_request { key:'a' start_revision:" + (now + 1) + " }").receive();
    watch.send("create_request { key:'a' start_revision:" + (now + 1000) + " }").receive();
    for (int i = 0; i < 2; i++) {
      session.fill("a");
      watch.receive();
    }
    session.fill("a");
    session.record("both", sorted(watch.message(), watch.message()));
  }

  private static String sorted(Message... messages) {
    return Arrays.stream(messages).map(ResponseFormatter::text).sorted().toList().toString();
  }

  private static void compacted(ScriptSession session) {
    long first = ResponseFields.revision(session.send("Put key:'a' value:'1'"));
    session.fill("a", "a", "a");
    session.send("Compact physical:true revision:" + (first + 2));
    for (long start : new long[] {1, first, first + 1}) {
      var watch = session.open("Watch");
      watch.send("create_request { key:'a' start_revision:" + start + " }").receive();
      watch.receive();
      watch.send("create_request { key:'a' }").receive();
    }
    for (long start : new long[] {first + 2, first + 3}) {
      var watch = session.open("Watch");
      watch.send("create_request { key:'a' start_revision:" + start + " }").receive();
      watch.events((int) (first + 4 - start));
    }
  }

  private static void refused(ScriptSession session) {
    var watch = session.open("Watch");
    session.open("Watch").send("create_request { key:'a' start_revision:-1 }").receive();
    watch.send("create_request { key:'b' range_end:'a' }").receive();
    watch.send("create_request { key:'a' range_end:'a' }").receive();
    watch.send("create_request { key:'a' watch_id:3 }").receive();
    watch.send("create_request { key:'b' watch_id:3 }").receive();
    watch.send("create_request { key:'b' watch_id:-1 }").receive();
    watch.send("create_request { key:'b' watch_id:-7 }").receive();
    watch.send("").send("create_request { key:'z' }").receive();
    session.fill("a");
    watch.receive();
  }

  private static void deletions(ScriptSession session) {
    session.fill("a", "b");
    var watch = session.open("Watch");
    watch.send("create_request { " + ALL + " }").receive();
    session.send("DeleteRange key:'a'");
    watch.receive();
    session.send("DeleteRange key:'a'");
    session.send("LeaseGrant ID:7 TTL:600");
    session.send("Put key:'l2' lease:7");
    session.send("Put key:'l1' lease:7");
    session.send("Put key:'l3' lease:7");
    for (int i = 0; i < 3; i++) {
      watch.receive();
    }
    session.send("LeaseRevoke ID:7");
    watch.receive();
    session.send("DeleteRange " + ALL);
    watch.receive();
  }

  private static void many(ScriptSession session) {
    var watch = session.open("Watch");
    for (String key : List.of("a", "b", "c")) {
      watch.send("create_request { key:'" + key + "' }").receive();
    }
    for (String key : List.of("b", "a", "c", "a")) {
      session.fill(key);
      watch.receive();
    }
    session.send(
        "Txn success { request_put { key:'a' } } success { request_put { key:'b' } }"
            + " success { request_put { key:'d' } }");
    session.record("both", sorted(watch.message(), watch.message()));
  }

  private static void filters(ScriptSession session) {
    filter(session, "", 2);
    filter(session, "filters:NOPUT", 1);
    filter(session, "filters:NODELETE", 1);
    filter(session, "filters:NOPUT filters:NODELETE", 0);
    filter(session, "filters:NOPUT filters:NOPUT", 1);
  }

  /**
   * @param kept the event that passes the filter, out of a put and a delete
   */
  private static void filter(ScriptSession session, String filters, int kept) {
    long first = ResponseFields.revision(session.send("Put key:'a' value:'1'"));
    session.send("DeleteRange key:'a'");
    var past = session.open("Watch");
    past.send("create_request { key:'a' start_revision:" + first + " " + filters + " }").receive();
    past.events(kept);
    var now = session.open("Watch");
    now.send("create_request { key:'a' " + filters + " }").receive();
    session.fill("a");
    session.send("DeleteRange key:'a'");
    for (var watch : List.of(past, now)) {
      watch.events(kept);
      // No other event arrived before this one.
      watch.send("create_request { key:'end' }").receive();
    }
  }

  private static void previous(ScriptSession session) {
    long first = ResponseFields.revision(session.send("Put key:'a' value:'0'"));
    var watch = session.open("Watch");
    watch.send("create_request { " + ALL + " prev_kv:true }").receive();
    session.fill("a", "b", "b");
    session.send("DeleteRange key:'b'");
    session.fill("b");
    for (int i = 0; i < 5; i++) {
      watch.receive();
    }
    var again = session.open("Watch");
    again
        .send("create_request { " + ALL + " prev_kv:true start_revision:" + first + " }")
        .receive();
    again.events(6);
    session.send("Compact physical:true revision:" + (first + 3));
    var later = session.open("Watch");
    later.send("create_request { " + ALL + " prev_kv:true start_revision:" + (first + 3) + " }");
    later.receive();
    later.events(3);
  }

  private static void fragments(ScriptSession session) {
    String value = "x".repeat(700_000);
    long first = ResponseFields.revision(session.send("Put key:'a' value:'1'"));
    for (int i = 0; i < 8; i++) {
      session.send("Put key:'k" + i + "' value:'" + value + "'");
    }
    for (String desired : List.of("", " fragment:true")) {
      var watch = session.open("Watch");
      watch.send("create_request { " + ALL + " start_revision:" + first + desired + " }").receive();
      session.record("history" + desired, fragmentSizes(watch, 9));
    }
    var whole = session.open("Watch");
    whole.send("create_request { " + ALL + " prev_kv:true }").receive();
    var fragments = session.open("Watch");
    fragments.send("create_request { " + ALL + " prev_kv:true fragment:true }").receive();
    session.send("DeleteRange " + ALL);
    session.record("one revision", fragmentSizes(whole, 9));
    session.record("one revision, fragment:true", fragmentSizes(fragments, 9));
  }

  /** Returns the number of events in each response, with + if another fragment follows. */
  private static String fragmentSizes(BidiStream<?, ?> watch, int count) {
    StringBuilder fragmentSizes = new StringBuilder();
    int events = 0;
    while (events < count) {
      WatchResponse piece = (WatchResponse) watch.message();
      events += piece.getEventsCount();
      fragmentSizes.append(piece.getEventsCount()).append(piece.getFragment() ? "+ " : ". ");
    }
    return fragmentSizes.toString();
  }

  private static void progress(ScriptSession session) {
    long first = ResponseFields.revision(session.send("Put key:'a' value:'1'"));
    var watch = session.open("Watch");
    if (ParityCluster.NEWER_ETCD.isEmpty()) {
      // etcd 3.7 does not respond on a stream without watchers.
      watch.send("progress_request { }").receive();
    }
    watch.send("create_request { key:'a' }").receive();
    watch.send("progress_request { }").receive();
    session.fill("a", "b");
    watch.receive();
    watch.send("progress_request { }").receive();
    session.record(
        "revisions since", ResponseFields.revision(session.send("Range key:'a'")) - first);
  }

  private static void idle(ScriptSession session) {
    session.fill("a");
    var watch = session.open("Watch");
    watch.send("create_request { key:'a' progress_notify:true }").receive();
    watch.receive();
    var deaf = session.open("Watch");
    deaf.send("create_request { key:'a' }").receive();
    watch.receive();
    session.fill("a");
    deaf.receive();
  }

  private static void cancel(ScriptSession session) {
    var watch = session.open("Watch");
    watch.send("create_request { key:'a' }").receive();
    watch.send("create_request { key:'a' }").receive();
    watch.send("cancel_request { watch_id:99 }").send("cancel_request { watch_id:0 }").receive();
    watch.send("cancel_request { watch_id:0 }").send("create_request { key:'b' }").receive();
    session.fill("a");
    watch.receive();
    watch.send("create_request { key:'b' watch_id:1 }").receive();
    watch.send("create_request { key:'b' watch_id:50 }").receive();
    watch.send("cancel_request { watch_id:50 }").receive();
    watch.send("create_request { key:'b' watch_id:50 }").receive();
    watch.halfClose();
  }

  private static void transaction(ScriptSession session) {
    var watch = session.open("Watch");
    watch.send("create_request { " + ALL + " }").receive();
    StringBuilder txn = new StringBuilder("Txn");
    for (int i = 0; i < 50; i++) {
      txn.append(" success { request_put { key:'k").append(i).append("' } }");
    }
    session.send(txn.toString());
    watch.receive();
    session.send("Txn success { request_delete_range { " + ALL + " } }");
    watch.receive();
  }
}
