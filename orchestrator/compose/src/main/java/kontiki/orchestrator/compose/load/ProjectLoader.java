package kontiki.orchestrator.compose.load;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;

/** Finds a project's files, variables and name as Docker Compose does. Not thread-safe. */
public final class ProjectLoader {
  /** The command-line options. Paths are relative to the working directory. */
  public record Options(
      List<Path> files,
      List<Path> envFiles,
      Optional<Path> directory,
      Optional<String> name,
      List<String> profiles) {
    /** An unset shell variable must not select the project of the working directory. */
    public Options {
      if (Stream.of(files, envFiles, directory.stream().toList())
          .flatMap(List::stream)
          .anyMatch(path -> path.toString().isBlank())) {
        throw new ComposeException(
            "--file, --env-file or --project-directory is empty; give a path, or leave the option"
                + " out");
      }
    }
  }

  /** Changes to services, which are merged in order like override files, but not interpolated. */
  public interface Overrides {
    List<JsonObject> of(String name, ComposeNode service);
  }

  private static final String NAME_VARIABLE = "COMPOSE_PROJECT_NAME";

  private final Options options;
  private final ComposeFileReader reader;
  private final List<Path> files;
  private final Path directory;
  private final Map<String, String> variables;

  public ProjectLoader(
      Options options,
      Path workingDirectory,
      Map<String, String> environment,
      Consumer<String> warnings) {
    this.options = options;
    this.reader = new ComposeFileReader(workingDirectory, warnings);
    UnaryOperator<Path> absolute =
        path ->
            path.toString().equals("-")
                ? ProjectFiles.STANDARD_INPUT
                : workingDirectory.resolve(path).normalize();
    List<Path> envFiles =
        (options.envFiles().isEmpty()
                ? split(environment.getOrDefault("COMPOSE_ENV_FILES", ""), ",").stream()
                    .map(Path::of)
                : options.envFiles().stream())
            .map(absolute)
            .toList();
    Path start = options.directory().map(absolute).orElse(workingDirectory);
    List<Path> named = options.files();
    Map<String, String> outer = environment;
    if (named.isEmpty()) {
      outer = reader.variables(envFiles, start, environment);
      named =
          split(outer.getOrDefault("COMPOSE_FILE", ""), File.pathSeparator).stream()
              .map(Path::of)
              .toList();
    }
    this.files =
        named.isEmpty() ? ProjectFiles.findDefault(start) : named.stream().map(absolute).toList();
    this.directory =
        options.directory().isPresent() || files.getFirst().equals(ProjectFiles.STANDARD_INPUT)
            ? start
            : ComposeFileReader.parent(files.getFirst());
    this.variables = reader.variables(envFiles, directory, outer);
  }

  /** Returns the project's name without checking its services. */
  public String name() {
    return checkName(
        options
            .name()
            .or(() ->
                Optional.ofNullable(variables.get(NAME_VARIABLE)).filter(name -> !name.isEmpty()))
            .orElseGet(() ->
                reader
                    .name(files, variables)
                    .orElse(Objects.toString(directory.getFileName(), ""))
                    .toLowerCase(Locale.ROOT)
                    .replaceAll("[^a-z0-9_-]", "")
                    .replaceFirst("^[_-]+", "")));
  }

  /** Returns the name if Docker accepts it, and it is short enough for a label. */
  public static String checkName(String name) {
    if (!name.matches("[a-z0-9]([a-z0-9_-]{0,60}|[a-z0-9_-]{0,61}[a-z0-9])")) {
      throw new ComposeException(
          "invalid project name '"
              + name
              + "': use -p with up to 61 lowercase letters, digits, '-' and '_', and start with a"
              + " letter or digit");
    }
    return name;
  }

  /** Loads the given services and their dependencies, or else all that the profiles enable. */
  public ComposeProject load(List<String> services) {
    return load(services, true, (_, _) -> List.of());
  }

  /** Like {@link #load(List)}, with the changes that a command's options make. */
  public ComposeProject load(List<String> services, boolean withDependencies, Overrides overrides) {
    ComposeNode model = readModel(overrides);
    return project(ServiceSelector.select(model, profiles(), services, withDependencies), model);
  }

  /** Returns a variable of the environment or of the env files. */
  public Optional<String> variable(String name) {
    return Optional.ofNullable(variables.get(name));
  }

  /**
   * Loads the services that the profiles enable, and all resources. It does not check that they can
   * run, so a project can be deleted after its env files are.
   */
  public ComposeProject loadUnchecked() {
    ComposeNode model = readModel((_, _) -> List.of());
    return project(ServiceSelector.selectUnchecked(model, profiles()), model);
  }

  private ComposeProject project(ComposeNode selected, ComposeNode model) {
    return new ComposeProject(selected, directory, Map.copyOf(variables), model);
  }

  private List<String> profiles() {
    return options.profiles().isEmpty()
        ? split(variables.getOrDefault("COMPOSE_PROFILES", ""), ",")
        : options.profiles();
  }

  private ComposeNode readModel(Overrides overrides) {
    String name = name();
    variables.put(NAME_VARIABLE, name);
    return ModelDefaults.apply(
        reader
            .read(files, directory, variables, 0)
            .with("name", name)
            .update(
                "services",
                services ->
                    services.map((key, service) ->
                        reader.override(service, overrides.of(key, service), variables))));
  }

  private static List<String> split(String list, String separator) {
    return Stream.of(list.split(separator, -1))
        .map(String::strip)
        .filter(item -> !item.isEmpty())
        .toList();
  }
}
