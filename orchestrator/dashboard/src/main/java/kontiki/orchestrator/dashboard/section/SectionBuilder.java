package kontiki.orchestrator.dashboard.section;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.timeline.TimelineEntry;
import kontiki.orchestrator.dashboard.section.Section.Field;
import kontiki.orchestrator.dashboard.section.Section.Value;
import org.jspecify.annotations.Nullable;

/**
 * Collects a {@link Section}. Empty fields and columns are left out, as are empty sections without
 * a name. Not thread-safe.
 */
final class SectionBuilder {
  private static final int MAX_ITEMS = 250;
  private static final int MAX_VALUES_PER_PAGE = 10_000;

  private final String title;
  private final String name;
  private final List<Field> fields = new ArrayList<>();
  private final List<List<Value>> rows = new ArrayList<>();
  private final List<SectionBuilder> children = new ArrayList<>();
  private final AtomicInteger remainingValues;
  private List<String> columns = List.of();
  private boolean collapsed;
  private String note = "";
  private int omitted;

  /** Starts a page, whose sections share one limit. */
  SectionBuilder() {
    this("", "", new AtomicInteger(MAX_VALUES_PER_PAGE));
  }

  private SectionBuilder(String title, String name, AtomicInteger remainingValues) {
    this.title = TimelineEntry.shorten(title);
    this.name = TimelineEntry.shorten(name);
    this.remainingValues = remainingValues;
  }

  /** Adds a nested section, and returns it. */
  SectionBuilder section(String title) {
    return section(title, "");
  }

  SectionBuilder section(String title, String name) {
    SectionBuilder child = new SectionBuilder(title, name, remainingValues);
    if (reserve(children, 1)) {
      children.add(child);
    }
    return child;
  }

  /** Takes what {@link Value#of} does, or a list of those. */
  SectionBuilder field(String name, @Nullable Object content) {
    List<Value> values = new ArrayList<>();
    for (Object one : content instanceof List<?> list ? list : Collections.singletonList(content)) {
      Value value = Value.of(one);
      if (!value.text().isEmpty() && reserve(values, 1)) {
        values.add(value);
      }
    }
    if (!values.isEmpty()) {
      fields.add(new Field(TimelineEntry.shorten(name), values));
    }
    return this;
  }

  SectionBuilder columns(String... names) {
    columns = Stream.of(names).map(TimelineEntry::shorten).toList();
    return this;
  }

  /** Takes a cell for each column. An object without fields is an empty cell. */
  void row(@Nullable Object... cells) {
    if (reserve(rows, cells.length)) {
      rows.add(
          Arrays.stream(cells)
              .map(cell -> Value.of(cell instanceof JsonObject rest && rest.isEmpty() ? "" : cell))
              .toList());
    }
  }

  SectionBuilder collapsed() {
    collapsed = true;
    return this;
  }

  SectionBuilder note(String text) {
    note = text;
    return this;
  }

  void noteIfEmpty(String text) {
    if (rows.isEmpty() && note.isEmpty() && omitted == 0) {
      note = text;
    }
  }

  private boolean reserve(List<?> items, int values) {
    boolean fits = items.size() < MAX_ITEMS && remainingValues.addAndGet(-values) >= 0;
    omitted += fits ? 0 : 1;
    return fits;
  }

  /** Returns the sections of a page. */
  List<Section> buildPage() {
    if (omitted > 0) {
      children.add(
          new SectionBuilder("Other fields", "", remainingValues)
              .note("The object is too large for this page. See its YAML."));
    }
    return build().sections();
  }

  Section build() {
    List<Integer> used =
        IntStream.range(0, columns.size())
            .filter(i -> rows.stream().anyMatch(row -> !row.get(i).text().isEmpty()))
            .boxed()
            .toList();
    return new Section(
        title,
        name,
        fields,
        used.stream().map(columns::get).toList(),
        used.isEmpty()
            ? List.of()
            : rows.stream().map(row -> used.stream().map(row::get).toList()).toList(),
        children.stream()
            .map(SectionBuilder::build)
            .filter(one ->
                !one.name().isEmpty()
                    || !one.fields().isEmpty()
                    || !one.rows().isEmpty()
                    || !one.sections().isEmpty()
                    || !one.note().isEmpty())
            .toList(),
        collapsed,
        omitted == 0 ? note : (note + " Not shown: " + omitted + " more.").strip());
  }
}
