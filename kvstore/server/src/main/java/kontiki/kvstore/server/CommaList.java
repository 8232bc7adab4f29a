package kontiki.kvstore.server;

import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.ITypeConverter;

/**
 * A comma-separated flag value. It is parsed as one value so that, as in etcd, the last occurrence
 * of a repeated flag wins. Empty items are dropped.
 */
record CommaList(List<String> values) {
  static final CommaList EMPTY = new CommaList(List.of());

  CommaList {
    values = List.copyOf(values);
  }

  static final class Converter implements ITypeConverter<CommaList> {
    @Override
    public CommaList convert(String text) {
      return new CommaList(
          Stream.of(text.split(",")).map(String::strip).filter(item -> !item.isEmpty()).toList());
    }
  }
}
