package kontiki.orchestrator.compose.load;

import java.math.BigInteger;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Checks one file against the {@link KeySchema}, and converts it to the long syntax with absolute
 * paths, so that files can be merged. Not thread-safe.
 */
final class ComposeNormalizer {
  private static final int MAX_VALUES = 400_000;

  private final Path directory;
  private final String home;
  private final Consumer<String> warnings;
  private int values;

  ComposeNormalizer(Path directory, String home, Consumer<String> warnings) {
    this.directory = directory;
    this.home = home;
    this.warnings = warnings;
  }

  ComposeNode normalize(ComposeNode node, KeySchema schema) {
    if (++values > MAX_VALUES) {
      throw node.error(
          "the file exceeds the limit of " + MAX_VALUES + " values, including port ranges");
    }
    if (!node.isSet() || node.tag() == ComposeNode.MergeTag.RESET) {
      return node.withValue(null);
    }
    return schema.children().isEmpty() ? leaf(node, schema.type()) : collection(node, schema);
  }

  private ComposeNode leaf(ComposeNode node, String type) {
    return switch (type) {
      case "any" -> node;
      case "string" -> node.withValue(node.text());
      case "strings" -> ShortSyntax.list(node).map((_, item) -> leaf(item, "string"));
      // A flag is a boolean that is left out of the final model if it is false.
      case "boolean", "flag" -> node.withValue(ScalarTypes.bool(node));
      case "integer" -> node.withValue(ScalarTypes.integer(node));
      case "count" -> node.withValue(node.is("all") ? -1L : ScalarTypes.integer(node));
      case "number" -> node.withValue(ScalarTypes.number(node));
      case "bytes" ->
          node.withValue(
              node.text().equals("-1") ? "-1" : ScalarTypes.bytes(node.text(), node.location()));
      case "duration" -> node.withValue(ScalarTypes.duration(node));
      case "mode" -> node.withValue(ScalarTypes.fileMode(node));
      case "path" -> absolute(node);
      case "paths" -> ShortSyntax.list(node).map((_, item) -> absolute(item));
      case "context" ->
          node.text().matches("([a-z]+://|git@).*")
              ? node
              : absolute(node.is("") ? node.withValue(".") : node);
      case "words" -> leaf(ShortSyntax.words(node, warnings), "strings");
      case "test" ->
          leaf(
              node.isList() ? node : node.withItems(List.of(node.withValue("CMD-SHELL"), node)),
              "strings");
      case "variables" -> ShortSyntax.pairs(node);
      case "pairs" -> ShortSyntax.pairs(node).map((_, value) -> leaf(value, "string"));
      case "ulimit" -> ulimit(node);
      case "hosts" -> ShortSyntax.hosts(node);
      default -> node.is("") ? node : ScalarTypes.oneOf(node, List.of(type.split("\\|", -1)));
    };
  }

  private ComposeNode collection(ComposeNode node, KeySchema schema) {
    ComposeNode expanded =
        switch (schema.type()) {
          case "map", "list" -> node;
          case "one-or-list" -> ShortSyntax.list(node);
          case "ports" -> PortRange.expand(node);
          case "include", "env-file" -> ShortSyntax.mapping(node, "path");
          case "extends" -> ShortSyntax.mapping(node, "service");
          case "build" -> ShortSyntax.mapping(node, "context");
          case "reference" -> ShortSyntax.mapping(node, "source");
          case "names" -> ShortSyntax.names(node, item -> item.withValue(null));
          case "dependencies" ->
              ShortSyntax.names(
                  node, item -> item.with("condition", "service_started").with("required", true));
          case "mount" -> mount(ShortSyntax.mount(node));
          case "device" -> ShortSyntax.device(node);
          case "resource" ->
              node.get("external").isMap()
                  ? node.withDefault("name", node.get("external", "name"))
                      .update("external", old -> old.withValue(true))
                  : absoluteDevice(node);
          default -> throw new IllegalStateException("unknown type in keys.txt: " + schema.type());
        };
    boolean list = Set.of("list", "one-or-list", "ports").contains(schema.type());
    if (list ? !expanded.isList() : !expanded.isMap()) {
      throw node.error(
          list
              ? "expected a list"
              : "expected a mapping; check the indentation and the space after each colon");
    }
    return expanded.map((key, child) -> {
      if (list && !child.isSet()) {
        throw child.error("the list has an empty item");
      }
      Optional<KeySchema> known = schema.child(key);
      if (known.isEmpty() && !key.startsWith("x-")) {
        throw child.error("unknown key; check its spelling and indentation");
      }
      return known.map(type -> normalize(child, type)).orElse(child);
    });
  }

  private static ComposeNode ulimit(ComposeNode node) {
    if (node.isMap()) {
      return node.with("soft", ulimitValue(node.require("soft")))
          .with("hard", ulimitValue(node.require("hard")));
    }
    return node.withValue(ulimitValue(node));
  }

  private static long ulimitValue(ComposeNode node) {
    if (!node.text().matches("-1|[0-9]{1,19}") || new BigInteger(node.text()).bitLength() > 63) {
      throw node.error("expected a whole number, or -1 for no limit");
    }
    return Long.parseLong(node.text());
  }

  private ComposeNode mount(ComposeNode mount) {
    ComposeNode cleaned =
        mount.with("target", ProjectFiles.withSlashes(path(mount.require("target")).normalize()));
    return mount.require("type").is("bind")
        ? cleaned.with("source", absolute(mount.require("source")))
        : cleaned;
  }

  /** Docker Compose resolves a volume's device only if the file names the driver. */
  private ComposeNode absoluteDevice(ComposeNode volume) {
    return volume.get("driver").is("local") && volume.get("driver_opts", "o").is("bind")
        ? volume.update("driver_opts", options -> options.update("device", this::absolute))
        : volume;
  }

  private ComposeNode absolute(ComposeNode node) {
    Path path =
        path(
            node.text().startsWith("~")
                ? node.withValue(home + "/" + node.text().substring(1))
                : node);
    return node.text().startsWith("/")
        ? node
        : node.withValue(directory.resolve(path).normalize().toString());
  }

  private static Path path(ComposeNode node) {
    if (node.text().isEmpty()) {
      throw node.error("the path is empty");
    }
    try {
      return Path.of(node.text());
    } catch (InvalidPathException e) {
      throw new ComposeException(node.location().format("invalid path: " + e.getReason()), e);
    }
  }
}
