package kontiki.kvstore.cli.top;

import java.time.Instant;
import java.util.List;
import kontiki.kvstore.cli.output.GoJsonWriter;

/** Formats the output of {@code top} as one line of JSON, omitting unavailable values. */
final class KvTopJsonFormatter {
  private static final int DIGITS = 4;

  private KvTopJsonFormatter() {}

  static String format(Instant time, List<KvTopRow> members) {
    var json = new GoJsonWriter().open('{');
    json.name("time").string(time.toString()).name("members").open('[');
    members.forEach(member -> member(json, member));
    return json.close(']').close('}') + "\n";
  }

  private static void member(GoJsonWriter json, KvTopRow member) {
    json.open('{').name("name").string(member.name());
    var status = member.status();
    if (status != null) {
      json.name("id").string(status.id()).name("role").string(status.role());
      json.field("term", status.raft().term())
          .field("index", status.raft().index())
          .field("lag", status.raft().lag())
          .field("dbSize", status.size())
          .field("dbSizeInUse", status.sizeInUse());
      optionalNumber(json, "requestsPerSecond", status.activity().requests());
      optionalNumber(json, "putsPerSecond", status.activity().puts());
      optionalNumber(json, "p99Seconds", status.activity().p99());
      optionalNumber(json, "fsyncP99Seconds", status.activity().syncP99());
      json.field("watchers", status.watches().watchers())
          .field("slowWatchers", status.watches().slowWatchers())
          .field("pendingEvents", status.watches().pendingEvents());
    }
    json.name(status == null ? "problems" : "alarms").open('[');
    member.alarms().forEach(alarm -> json.string(alarm.strip()));
    json.close(']').close('}');
  }

  private static void optionalNumber(GoJsonWriter json, String name, double value) {
    if (Double.isFinite(value)) {
      json.field(name, value, DIGITS);
    }
  }
}
