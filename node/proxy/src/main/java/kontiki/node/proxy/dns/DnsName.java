package kontiki.node.proxy.dns;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.xbill.DNS.Name;

/** A domain name within DNS length limits, as labels from leaf to root, one character per byte. */
public record DnsName(List<String> labels) {

  static final DnsName ROOT = new DnsName(List.of());

  private static final int MAX_LABEL_BYTES = 63;
  private static final int MAX_NAME_BYTES = 255;

  public DnsName {
    labels = List.copyOf(labels);
    int octets = 1;
    for (String label : labels) {
      if (label.isEmpty() || label.length() > MAX_LABEL_BYTES) {
        throw new IllegalArgumentException("a DNS label must have 1 to 63 bytes: '" + label + "'");
      }
      octets += label.length() + 1;
    }
    if (octets > MAX_NAME_BYTES) {
      throw new IllegalArgumentException("a DNS name must have at most 255 bytes");
    }
  }

  /** Parses a name such as {@code web.default.svc.cluster.local}, always as an absolute name. */
  public static DnsName of(String text) {
    String relative = text.endsWith(".") ? text.substring(0, text.length() - 1) : text;
    return relative.isEmpty() ? ROOT : new DnsName(List.of(relative.split("\\.", -1)));
  }

  /** Converts an absolute name, keeping its letter case. */
  static DnsName from(Name name) {
    String[] labels = new String[name.labels() - 1];
    for (int i = 0; i < labels.length; i++) {
      byte[] counted = name.getLabel(i);
      labels[i] = new String(counted, 1, counted.length - 1, StandardCharsets.ISO_8859_1);
    }
    return new DnsName(List.of(labels));
  }

  /** Returns this name with the given labels prepended. */
  DnsName child(String... prefix) {
    List<String> all = new ArrayList<>(List.of(prefix));
    all.addAll(labels);
    return new DnsName(all);
  }

  /** Returns the lower-case form, which all comparisons use. */
  DnsName toLowerCase() {
    return new DnsName(labels.stream().map(label -> label.toLowerCase(Locale.ROOT)).toList());
  }

  boolean isIn(DnsName zone) {
    int extra = labels.size() - zone.labels.size();
    return extra >= 0 && labels.subList(extra, labels.size()).equals(zone.labels);
  }

  /** Returns the labels of this name relative to a zone that contains it. */
  List<String> relativeTo(DnsName zone) {
    return labels.subList(0, labels.size() - zone.labels.size());
  }

  @Override
  public String toString() {
    return String.join(".", labels) + ".";
  }
}
