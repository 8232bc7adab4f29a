package kontiki.bench.cost;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import kontiki.base.cli.TextColumns;
import kontiki.bench.cost.CostResult.Cost;
import kontiki.kvstore.cli.output.GoJsonWriter;

/**
 * Formats the results of a comparison. Immutable.
 *
 * @param servers their names, starting with the reference
 */
record CostReport(long seed, List<String> servers, List<CostResult> results) {
  long flagged() {
    return results.stream()
        .filter(
            result -> IntStream.range(1, servers.size()).anyMatch(i -> !result.flags(i).isEmpty()))
        .count();
  }

  /** Returns a table with a row for each case and each server other than the reference. */
  String text() {
    var rows = new ArrayList<List<String>>();
    rows.add(
        List.of(
            "DIMENSION",
            "SIZE",
            "SERVER",
            "CPU",
            "REFERENCE",
            "RATIO",
            "MEMORY",
            "DISK",
            "FLAGS",
            "CASE"));
    for (CostResult result : results) {
      for (int server = 1; server < servers.size(); server++) {
        var row =
            new ArrayList<>(
                List.of(result.dimension().toString(), "" + result.size(), servers.get(server)));
        row.addAll(result.error().isEmpty() ? cells(result, server) : Collections.nCopies(5, "-"));
        row.add(result.flags(server).isEmpty() ? "-" : String.join(",", result.flags(server)));
        row.add(result.name() + (result.error().isEmpty() ? "" : ": " + result.error()));
        rows.add(row);
      }
    }
    return """
    Seed %s, compared with %s. CPU is in microseconds per operation, at SIZE and at ten times SIZE.
    Peak MEMORY and DISK are in MiB at ten times SIZE, as server/reference.

    %s
    """
        .formatted(seed, servers.getFirst(), String.join("\n", TextColumns.align(rows)));
  }

  private static List<String> cells(CostResult result, int server) {
    Cost small = result.small().costs().get(server);
    Cost large = result.large().costs().get(server);
    double smallReference = result.small().costs().getFirst().cpuMicros();
    Cost reference = result.large().costs().getFirst();
    return List.of(
        Math.round(small.cpuMicros()) + " > " + Math.round(large.cpuMicros()),
        Math.round(smallReference) + " > " + Math.round(reference.cpuMicros()),
        String.format(
            Locale.ROOT,
            "%.2f > %.2f",
            small.cpuMicros() / smallReference,
            large.cpuMicros() / reference.cpuMicros()),
        (large.memoryBytes() >> 20) + "/" + (reference.memoryBytes() >> 20),
        (large.diskBytes() >> 20) + "/" + (reference.diskBytes() >> 20));
  }

  /** Returns one line of JSON, with every cost of every server. */
  String json() {
    var json = new GoJsonWriter().open('{').field("seed", seed).name("cases").open('[');
    for (CostResult result : results) {
      json.open('{').name("dimension").string(result.dimension().toString());
      json.field("size", result.size()).name("case").string(result.name());
      json.name("error").string(result.error()).name("servers").open('[');
      for (int server = 0; server < servers.size() && result.error().isEmpty(); server++) {
        json.open('{').name("name").string(servers.get(server));
        cost(json.name("small"), result.small().costs().get(server));
        cost(json.name("large"), result.large().costs().get(server));
        json.name("flags").open('[');
        result.flags(server).forEach(json::string);
        json.close(']').close('}');
      }
      json.close(']').close('}');
    }
    return json.close(']').close('}') + "\n";
  }

  private static void cost(GoJsonWriter json, Cost cost) {
    json.open('{').field("cpuMicros", cost.cpuMicros(), 1);
    json.field("memoryBytes", cost.memoryBytes()).field("diskBytes", cost.diskBytes()).close('}');
  }
}
