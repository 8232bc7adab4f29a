package kontiki.orchestrator.dashboard.list;

import java.time.Instant;
import java.util.List;
import java.util.Locale;
import kontiki.orchestrator.dashboard.cluster.Health;
import kontiki.orchestrator.dashboard.cluster.Ref;
import org.jspecify.annotations.Nullable;

/**
 * What a list keeps of an object. It has no labels or annotations, which can hold a Secret's
 * values.
 *
 * @param cells each a String or an {@link ElapsedCell}
 */
record Row(
    String uid,
    String namespace,
    String name,
    Health health,
    List<Object> cells,
    @Nullable Ref link) {
  List<String> texts(Instant now) {
    return cells.stream()
        .map(cell -> cell instanceof ElapsedCell elapsed ? elapsed.text(now) : cell.toString())
        .toList();
  }

  /** Ages are not searched, because rows would come and go as time passes. */
  boolean containsAll(List<String> lowerCaseWords) {
    if (lowerCaseWords.isEmpty()) {
      return true;
    }
    StringBuilder text = new StringBuilder(namespace);
    for (Object cell : cells) {
      text.append(' ').append(cell instanceof ElapsedCell elapsed ? elapsed.count() : cell);
    }
    return lowerCaseWords.stream().allMatch(text.toString().toLowerCase(Locale.ROOT)::contains);
  }
}
