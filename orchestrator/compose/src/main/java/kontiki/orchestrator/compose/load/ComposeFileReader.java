package kontiki.orchestrator.compose.load;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import kontiki.orchestrator.api.tree.JsonObject;

/** Reads and merges the files of one project, following include and extends. Not thread-safe. */
final class ComposeFileReader {
  private static final int MAX_DEPTH = 20;
  private static final int MAX_DOCUMENTS = 1000;
  private static final KeySchema SERVICE =
      KeySchema.ROOT.child("services").flatMap(services -> services.child("*")).orElseThrow();

  private final Path workingDirectory;
  private final Consumer<String> warnings;
  private final Interpolator interpolator;
  private final Map<Path, String> texts = new HashMap<>(); // A pipe can be read only once.
  private final SizeLimit size = new SizeLimit();
  private int documents;

  ComposeFileReader(Path workingDirectory, Consumer<String> warnings) {
    this.workingDirectory = workingDirectory;
    this.warnings = warnings;
    this.interpolator = new Interpolator(warnings);
  }

  /** Returns the variables of the files, or else of {@code .env}, overridden by {@code outer}. */
  Map<String, String> variables(List<Path> files, Path directory, Map<String, String> outer) {
    Path standard = directory.resolve(".env");
    Map<String, String> variables = new HashMap<>();
    for (Path file : files.isEmpty() && Files.isRegularFile(standard) ? List.of(standard) : files) {
      envFile(file).parseInto(variables, outer, false);
    }
    variables.putAll(outer);
    return variables;
  }

  /** Returns the last top-level {@code name} of the files. */
  Optional<String> name(List<Path> files, Map<String, String> variables) {
    return files.stream()
        .flatMap(file -> parse(file).stream())
        .map(document -> interpolator.apply(document.get("name"), variables).text())
        .filter(name -> !name.isEmpty())
        .reduce((_, last) -> last);
  }

  ComposeNode read(List<Path> files, Path directory, Map<String, String> variables, int depth) {
    ComposeNode model = ComposeNode.at(new SourceLocation(displayName(files.getFirst()), 1, ""));
    for (Path file : files) {
      for (ComposeNode document : normalized(file, directory, variables)) {
        for (ComposeNode include : document.get("include").items()) {
          model =
              ComposeMerger.merge(model, include(include, variables, depth + 1), KeySchema.ROOT);
        }
        ComposeNode extended =
            document.update(
                "services",
                services ->
                    services.map(
                        (_, service) -> size.add(extend(service, services, variables, 0))));
        model = ComposeMerger.merge(model, extended.without("include"), KeySchema.ROOT);
      }
    }
    // Otherwise, --remove-orphans with a file that was saved empty would delete every service.
    if (depth == 0 && model.without("version").entries().isEmpty()) {
      throw model.error("the Compose file is empty: it needs at least 'services'");
    }
    return model.update(
        "services",
        services -> services.map((_, service) -> resolveService(service, directory, variables)));
  }

  /** Merges keys from the command line into a service. A null value removes its key. */
  ComposeNode override(
      ComposeNode service, List<JsonObject> changes, Map<String, String> variables) {
    ComposeNode result = service;
    for (JsonObject change : changes) {
      ComposeNode keys =
          normalizer(workingDirectory, variables)
              .normalize(ComposeNode.of(SourceLocation.COMMAND_LINE, change), SERVICE)
              .update(
                  "environment",
                  names -> inherit(names, variables).filter((_, value) -> value.isSet()))
              .update(
                  "build",
                  build ->
                      build.update(
                          "args",
                          args -> inherit(args, variables).filter((_, value) -> value.isSet())));
      result = service.withEntries(ComposeMerger.merge(result, keys, SERVICE).entries());
    }
    return result;
  }

  private ComposeNode include(ComposeNode include, Map<String, String> outer, int depth) {
    checkDepth(include, depth);
    List<Path> files = paths(include.get("path"));
    if (files.isEmpty()) {
      throw include.error("'path' is required");
    }
    Path directory =
        Path.of(include.get("project_directory").text(parent(files.getFirst()).toString()));
    return read(
            files, directory, variables(paths(include.get("env_file")), directory, outer), depth)
        .filter((key, _) -> !key.startsWith("x-"));
  }

  private ComposeNode extend(
      ComposeNode service, ComposeNode siblings, Map<String, String> variables, int depth) {
    ComposeNode reference = service.get("extends");
    if (!reference.isSet()) {
      return service;
    }
    checkDepth(reference, depth);
    ComposeNode services = siblings;
    if (reference.get("file").isSet()) {
      Path file = ProjectFiles.existing(reference.get("file"));
      services =
          normalized(file, parent(file), variables).stream()
              .reduce((earlier, later) -> ComposeMerger.merge(earlier, later, KeySchema.ROOT))
              .orElseThrow(() -> reference.error(file + " is empty"))
              .get("services");
    }
    String name = reference.require("service").text();
    if (!services.entries().containsKey(name)) {
      throw reference.error("the service '" + name + "' is not defined");
    }
    return ComposeMerger.merge(
        extend(services.get(name), services, variables, depth + 1),
        service.without("extends"),
        SERVICE);
  }

  private static void checkDepth(ComposeNode reference, int depth) {
    if (depth > MAX_DEPTH) {
      throw reference.error("forms a cycle, or is nested more than " + MAX_DEPTH + " deep");
    }
  }

  /** Resolves what depends on the directory and variables, which differ for an included file. */
  private ComposeNode resolveService(
      ComposeNode service, Path directory, Map<String, String> variables) {
    ComposeNode resolved =
        service
            .update("environment", names -> inherit(names, variables))
            .update(
                "build",
                build ->
                    build
                        .withDefault("context", directory.toString())
                        .update(
                            "args",
                            args -> inherit(args, variables).filter((_, value) -> value.isSet())));
    Map<String, String> visible = new HashMap<>(variables);
    resolved
        .get("environment")
        .filter((_, value) -> value.isSet())
        .entries()
        .forEach((name, value) -> visible.putIfAbsent(name, value.text()));
    Map<String, String> environment = new LinkedHashMap<>();
    List<ComposeNode> missing = new ArrayList<>();
    for (ComposeNode entry : service.get("env_file").items()) {
      Path file = Path.of(entry.require("path").text());
      if (!Files.notExists(file)) {
        envFile(file).parseInto(environment, visible, entry.get("format").is("raw"));
      } else if (!entry.get("required").isFalse()) {
        missing.add(entry);
      }
    }
    Map<String, String> labels = new LinkedHashMap<>();
    paths(service.get("label_file"))
        .forEach(file -> envFile(file).parseInto(labels, variables, false));
    // Missing files stay in env_file, because they are an error only if the service is enabled.
    return addDefaults(addDefaults(resolved, "environment", environment), "labels", labels)
        .update("env_file", files -> files.withItems(missing));
  }

  private ComposeNode inherit(ComposeNode names, Map<String, String> variables) {
    return names.map(
        (name, value) -> value.isSet() ? value : size.add(value.withValue(variables.get(name))));
  }

  private static ComposeNode addDefaults(
      ComposeNode service, String key, Map<String, String> defaults) {
    ComposeNode own = service.get(key);
    Map<String, ComposeNode> entries = new LinkedHashMap<>(own.entries());
    defaults.forEach((name, value) -> entries.putIfAbsent(name, own.withValue(value)));
    return service.with(key, own.withEntries(entries));
  }

  private ComposeNormalizer normalizer(Path directory, Map<String, String> variables) {
    return new ComposeNormalizer(
        directory, variables.getOrDefault("HOME", System.getProperty("user.home")), warnings);
  }

  private List<ComposeNode> normalized(Path file, Path directory, Map<String, String> variables) {
    ComposeNormalizer normalizer = normalizer(directory, variables);
    return parse(file).stream()
        .map(document ->
            normalizer.normalize(interpolator.apply(document, variables), KeySchema.ROOT))
        .toList();
  }

  private List<ComposeNode> parse(Path file) {
    List<ComposeNode> parsed =
        ComposeYamlParser.parse(
            displayName(file), texts.computeIfAbsent(file, ProjectFiles::readText), warnings);
    documents += Math.max(1, parsed.size());
    if (documents > MAX_DOCUMENTS) {
      throw new ComposeException(
          "%s: the project exceeds the limit of %s YAML documents"
              .formatted(displayName(file), MAX_DOCUMENTS));
    }
    return parsed;
  }

  private EnvFileParser envFile(Path file) {
    String text = texts.computeIfAbsent(file, ProjectFiles::readText);
    size.addLines(text, new SourceLocation(displayName(file), 1, ""));
    return new EnvFileParser(displayName(file), text, interpolator);
  }

  private String displayName(Path file) {
    return (file.startsWith(workingDirectory) ? workingDirectory.relativize(file) : file)
        .toString();
  }

  private static List<Path> paths(ComposeNode list) {
    return list.items().stream().map(ProjectFiles::existing).toList();
  }

  static Path parent(Path file) {
    return Objects.requireNonNullElse(file.getParent(), file);
  }
}
