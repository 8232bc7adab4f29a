package kontiki.kvstore.server.parity;

import static kontiki.kvstore.server.parity.ReadRows.ALL;

import com.google.protobuf.Message;
import java.util.Arrays;
import java.util.List;
import kontiki.kvstore.api.pb.WatchResponse;

/** Parity checks for watches: request options, events and cancellation. */
final class WatchRows {
  private WatchRows() {}

  static List<Row> rows() {
    return List.of(
        Row.of(29, "created is said first, ids count from 0", WatchRows::created),
        Row.of(30, "a watch of a key, a range, from a key, of all", WatchRows::forms),
        Row.of(31, "from a revision of the past into the present", WatchRows::past),
        Row.of(32, "from a revision of the future", WatchRows::future),
        Row.of(33, "from, before and after the compacted revision", WatchRows::compacted),
        Row.of(34, "what is refused: start, range, id", WatchRows::refused),
        Row.of(35, "deletions, also by a lease", WatchRows::deletions),
        Row.of(36, "many watchers on one stream", WatchRows::many),
        Row.of(37, "filters", WatchRows::filters),
        Row.of(38, "previous values", WatchRows::previous),
        Row.of(39, "fragments of 2 MiB", WatchRows::fragments),
        Row.of(40, "progress on request", WatchRows::progress),
        Row.of(41, "progress of idle watchers", WatchRows::idle),
        Row.of(42, "cancel", WatchRows::cancel),
        Row.of(43, "a transaction of 50 keys is one response", WatchRows::transaction));
  }

  private static void created(Talk talk) {
    talk.fill("a");
    var watch = talk.open("Watch");
    for (String id : List.of("", " watch_id:2", "", "", " watch_id:9", "")) {
      watch.say("create_request { key:'a'" + id + " }").hear();
    }
    talk.fill("a");
    for (int watcher = 0; watcher < 6; watcher++) {
      watch.message();
    }
    talk.open("Watch").say("create_request { key:'a' }").hear();
  }

  private static void forms(Talk talk) {
    talk.fill("a");
    for (String range :
        List.of(
            "key:'b'",
            "key:'b' range_end:'c'",
            "key:'b' range_end:'\\000'",
            ALL,
            "",
            "range_end:'\\000'",
            "range_end:'b'")) {
      var watch = talk.open("Watch");
      watch.say("create_request { " + range + " }").hear();
      talk.fill("a", "b", "b1", "c");
      // The last event marks where every watcher stops reading.
      watch.say("progress_request { }");
      StringBuilder heard = new StringBuilder();
      String next = Answers.text(watch.message());
      while (!next.contains("watch_id: -1")) {
        heard.append(next).append("; ");
        next = Answers.text(watch.message());
      }
      talk.note("watch " + range, heard);
    }
  }

  private static void past(Talk talk) {
    long first = Numbers.revision(talk.ask("Put key:'a' value:'1'"));
    talk.fill("b", "a");
    talk.ask("DeleteRange key:'a'");
    talk.fill("a");
    int[] left = {4, 3, 3, 2, 1};
    for (int passed = 0; passed < left.length; passed++) {
      var watch = talk.open("Watch");
      watch.say("create_request { key:'a' start_revision:" + (first + passed) + " }").hear();
      watch.events(left[passed]);
    }
    var watch = talk.open("Watch");
    watch.say("create_request { " + ALL + " start_revision:" + first + " }").hear();
    watch.events(5);
    talk.fill("c", "d");
    watch.hear();
    watch.hear();
  }

  private static void future(Talk talk) {
    long now = Numbers.revision(talk.ask("Put key:'a' value:'1'"));
    var watch = talk.open("Watch");
    watch.say("create_request { key:'a' start_revision:" + (now + 3) + " }").hear();
    watch.say("create_request { key:'a' start_revision:" + (now + 1) + " }").hear();
    watch.say("create_request { key:'a' start_revision:" + (now + 1000) + " }").hear();
    for (int i = 0; i < 2; i++) {
      talk.fill("a");
      watch.hear();
    }
    talk.fill("a");
    talk.note("both", sorted(watch.message(), watch.message()));
  }

  private static String sorted(Message... messages) {
    return Arrays.stream(messages).map(Answers::text).sorted().toList().toString();
  }

  private static void compacted(Talk talk) {
    long first = Numbers.revision(talk.ask("Put key:'a' value:'1'"));
    talk.fill("a", "a", "a");
    talk.ask("Compact physical:true revision:" + (first + 2));
    for (long start : new long[] {1, first, first + 1}) {
      var watch = talk.open("Watch");
      watch.say("create_request { key:'a' start_revision:" + start + " }").hear();
      watch.hear();
      watch.say("create_request { key:'a' }").hear();
    }
    for (long start : new long[] {first + 2, first + 3}) {
      var watch = talk.open("Watch");
      watch.say("create_request { key:'a' start_revision:" + start + " }").hear();
      watch.events((int) (first + 4 - start));
    }
  }

  private static void refused(Talk talk) {
    var watch = talk.open("Watch");
    talk.open("Watch").say("create_request { key:'a' start_revision:-1 }").hear();
    watch.say("create_request { key:'b' range_end:'a' }").hear();
    watch.say("create_request { key:'a' range_end:'a' }").hear();
    watch.say("create_request { key:'a' watch_id:3 }").hear();
    watch.say("create_request { key:'b' watch_id:3 }").hear();
    watch.say("create_request { key:'b' watch_id:-1 }").hear();
    watch.say("create_request { key:'b' watch_id:-7 }").hear();
    watch.say("").say("create_request { key:'z' }").hear();
    talk.fill("a");
    watch.hear();
  }

  private static void deletions(Talk talk) {
    talk.fill("a", "b");
    var watch = talk.open("Watch");
    watch.say("create_request { " + ALL + " }").hear();
    talk.ask("DeleteRange key:'a'");
    watch.hear();
    talk.ask("DeleteRange key:'a'");
    talk.ask("LeaseGrant ID:7 TTL:600");
    talk.ask("Put key:'l2' lease:7");
    talk.ask("Put key:'l1' lease:7");
    talk.ask("Put key:'l3' lease:7");
    for (int i = 0; i < 3; i++) {
      watch.hear();
    }
    talk.ask("LeaseRevoke ID:7");
    watch.hear();
    talk.ask("DeleteRange " + ALL);
    watch.hear();
  }

  private static void many(Talk talk) {
    var watch = talk.open("Watch");
    for (String key : List.of("a", "b", "c")) {
      watch.say("create_request { key:'" + key + "' }").hear();
    }
    for (String key : List.of("b", "a", "c", "a")) {
      talk.fill(key);
      watch.hear();
    }
    talk.ask(
        "Txn success { request_put { key:'a' } } success { request_put { key:'b' } }"
            + " success { request_put { key:'d' } }");
    talk.note("both", sorted(watch.message(), watch.message()));
  }

  private static void filters(Talk talk) {
    filter(talk, "", 2);
    filter(talk, "filters:NOPUT", 1);
    filter(talk, "filters:NODELETE", 1);
    filter(talk, "filters:NOPUT filters:NODELETE", 0);
    filter(talk, "filters:NOPUT filters:NOPUT", 1);
  }

  /**
   * @param kept the event that passes the filter, out of a put and a delete
   */
  private static void filter(Talk talk, String filters, int kept) {
    long first = Numbers.revision(talk.ask("Put key:'a' value:'1'"));
    talk.ask("DeleteRange key:'a'");
    var past = talk.open("Watch");
    past.say("create_request { key:'a' start_revision:" + first + " " + filters + " }").hear();
    past.events(kept);
    var now = talk.open("Watch");
    now.say("create_request { key:'a' " + filters + " }").hear();
    talk.fill("a");
    talk.ask("DeleteRange key:'a'");
    for (var watch : List.of(past, now)) {
      watch.events(kept);
      // No other event arrived before this one.
      watch.say("create_request { key:'end' }").hear();
    }
  }

  private static void previous(Talk talk) {
    long first = Numbers.revision(talk.ask("Put key:'a' value:'0'"));
    var watch = talk.open("Watch");
    watch.say("create_request { " + ALL + " prev_kv:true }").hear();
    talk.fill("a", "b", "b");
    talk.ask("DeleteRange key:'b'");
    talk.fill("b");
    for (int i = 0; i < 5; i++) {
      watch.hear();
    }
    var again = talk.open("Watch");
    again.say("create_request { " + ALL + " prev_kv:true start_revision:" + first + " }").hear();
    again.events(6);
    talk.ask("Compact physical:true revision:" + (first + 3));
    var later = talk.open("Watch");
    later.say("create_request { " + ALL + " prev_kv:true start_revision:" + (first + 3) + " }");
    later.hear();
    later.events(3);
  }

  private static void fragments(Talk talk) {
    String value = "x".repeat(700_000);
    long first = Numbers.revision(talk.ask("Put key:'a' value:'1'"));
    for (int i = 0; i < 8; i++) {
      talk.ask("Put key:'k" + i + "' value:'" + value + "'");
    }
    for (String wish : List.of("", " fragment:true")) {
      var watch = talk.open("Watch");
      watch.say("create_request { " + ALL + " start_revision:" + first + wish + " }").hear();
      talk.note("history" + wish, pieces(watch, 9));
    }
    var whole = talk.open("Watch");
    whole.say("create_request { " + ALL + " prev_kv:true }").hear();
    var fragments = talk.open("Watch");
    fragments.say("create_request { " + ALL + " prev_kv:true fragment:true }").hear();
    talk.ask("DeleteRange " + ALL);
    talk.note("one revision", pieces(whole, 9));
    talk.note("one revision, fragment:true", pieces(fragments, 9));
  }

  /** Returns the number of events in each response, with + if another fragment follows. */
  private static String pieces(Conversation<?, ?> watch, int count) {
    StringBuilder pieces = new StringBuilder();
    int events = 0;
    while (events < count) {
      WatchResponse piece = (WatchResponse) watch.message();
      events += piece.getEventsCount();
      pieces.append(piece.getEventsCount()).append(piece.getFragment() ? "+ " : ". ");
    }
    return pieces.toString();
  }

  private static void progress(Talk talk) {
    long first = Numbers.revision(talk.ask("Put key:'a' value:'1'"));
    var watch = talk.open("Watch");
    watch.say("progress_request { }").hear();
    watch.say("create_request { key:'a' }").hear();
    watch.say("progress_request { }").hear();
    talk.fill("a", "b");
    watch.hear();
    watch.say("progress_request { }").hear();
    talk.note("revisions since", Numbers.revision(talk.ask("Range key:'a'")) - first);
  }

  private static void idle(Talk talk) {
    talk.fill("a");
    var watch = talk.open("Watch");
    watch.say("create_request { key:'a' progress_notify:true }").hear();
    watch.hear();
    var deaf = talk.open("Watch");
    deaf.say("create_request { key:'a' }").hear();
    watch.hear();
    talk.fill("a");
    deaf.hear();
  }

  private static void cancel(Talk talk) {
    var watch = talk.open("Watch");
    watch.say("create_request { key:'a' }").hear();
    watch.say("create_request { key:'a' }").hear();
    watch.say("cancel_request { watch_id:99 }").say("cancel_request { watch_id:0 }").hear();
    watch.say("cancel_request { watch_id:0 }").say("create_request { key:'b' }").hear();
    talk.fill("a");
    watch.hear();
    watch.say("create_request { key:'b' watch_id:1 }").hear();
    watch.say("create_request { key:'b' watch_id:50 }").hear();
    watch.say("cancel_request { watch_id:50 }").hear();
    watch.say("create_request { key:'b' watch_id:50 }").hear();
    watch.end();
  }

  private static void transaction(Talk talk) {
    var watch = talk.open("Watch");
    watch.say("create_request { " + ALL + " }").hear();
    StringBuilder txn = new StringBuilder("Txn");
    for (int i = 0; i < 50; i++) {
      txn.append(" success { request_put { key:'k").append(i).append("' } }");
    }
    talk.ask(txn.toString());
    watch.hear();
    talk.ask("Txn success { request_delete_range { " + ALL + " } }");
    watch.hear();
  }
}
