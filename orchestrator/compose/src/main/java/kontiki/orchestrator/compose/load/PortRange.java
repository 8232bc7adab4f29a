package kontiki.orchestrator.compose.load;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import kontiki.orchestrator.api.value.IpAddresses;

/** An inclusive range of port numbers. */
public record PortRange(long first, long last) {
  private static final int MAX_PORTS = 65_535;
  private static final Pattern RANGE = Pattern.compile("([0-9]{1,5})(?:-([0-9]{1,5}))?");
  private static final Pattern MAPPING =
      Pattern.compile("(?:(?:(.{0,50}):)?([0-9-]*+):)?([0-9-]++)(?:/([A-Za-z]+))?");

  /** Parses {@code 80} or {@code 80-90}. */
  public static PortRange parse(String text, SourceLocation location) {
    Matcher range = RANGE.matcher(text);
    if (range.matches()) {
      long first = Long.parseLong(range.group(1));
      long last = range.group(2) == null ? first : Long.parseLong(range.group(2));
      if (first > 0 && first <= last && last <= MAX_PORTS) {
        return new PortRange(first, last);
      }
    }
    throw location.error("expected a port from 1 to 65535, or a range of them");
  }

  /** Expands the {@code ports} of a service to the long syntax, with one target port each. */
  static ComposeNode expand(ComposeNode ports) {
    List<ComposeNode> expanded = new ArrayList<>();
    for (ComposeNode item : ports.items()) {
      for (ComposeNode port : item.isMap() ? List.of(item) : expandShortSyntax(item)) {
        String address = port.get("host_ip").text();
        if (!address.isEmpty() && !IpAddresses.isAddress(address)) {
          throw port.error("the host must be an IP address such as 127.0.0.1");
        }
        expanded.add(
            port.filter((_, value) -> !value.is(""))
                .withDefault("protocol", "tcp")
                .update("protocol", name -> name.withValue(name.text().toLowerCase(Locale.ROOT)))
                .withDefault("mode", "ingress"));
      }
      if (expanded.size() > MAX_PORTS) {
        throw item.error("a service can have at most " + MAX_PORTS + " ports");
      }
    }
    return ports.isList() ? ports.withItems(expanded) : ports;
  }

  private static List<ComposeNode> expandShortSyntax(ComposeNode item) {
    Matcher parts = MAPPING.matcher(item.text());
    if (!parts.matches()) {
      throw item.error("expected [[ADDRESS:]PUBLISHED:]TARGET[/PROTOCOL]");
    }
    PortRange targets = parse(parts.group(3), item.location());
    long extent = targets.last - targets.first;
    String published = Objects.toString(parts.group(2), "");
    boolean pairwise = extent > 0 && !published.isEmpty();
    PortRange sources = pairwise ? parse(published, item.location()) : targets;
    if (sources.last - sources.first != extent) {
      throw item.error("the two port ranges must have the same length");
    }
    ComposeNode port =
        item.with("host_ip", Objects.toString(parts.group(1), "").replaceAll("^\\[(.+)]$", "$1"))
            .with("protocol", Objects.toString(parts.group(4), ""));
    return LongStream.rangeClosed(0, extent)
        .mapToObj(i ->
            port.with("target", targets.first + i)
                .with("published", pairwise ? String.valueOf(sources.first + i) : published))
        .toList();
  }
}
