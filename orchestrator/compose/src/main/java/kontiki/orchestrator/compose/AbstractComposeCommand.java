package kontiki.orchestrator.compose;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import kontiki.base.cli.UnsupportedArguments;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.yaml.Yaml;
import kontiki.orchestrator.cli.KubeconfigOptions;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.compose.load.ComposeException;
import kontiki.orchestrator.compose.load.ComposeProject;
import kontiki.orchestrator.compose.load.ProjectLoader;
import kontiki.orchestrator.compose.run.ProjectClient;
import kontiki.orchestrator.compose.translate.Diagnostics;
import kontiki.orchestrator.compose.translate.ObjectNames;
import kontiki.orchestrator.compose.translate.ProjectTranslator;
import kontiki.orchestrator.compose.translate.ServicePlan;
import kontiki.pki.ca.TerminalWriter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** Base class of the subcommands of {@code kontiki compose}. */
@Command(mixinStandardHelpOptions = true)
abstract class AbstractComposeCommand implements Callable<Integer>, UnsupportedArguments {
  @Spec CommandSpec spec = CommandSpec.create();
  @ParentCommand private ComposeCommand parent = new ComposeCommand();
  private final Set<String> warnings = new HashSet<>();
  private @Nullable ProjectLoader loader;

  final PrintWriter out() {
    return spec.commandLine().getOut();
  }

  final PrintWriter err() {
    return spec.commandLine().getErr();
  }

  final ParameterException usageError(String message) {
    return new ParameterException(spec.commandLine(), message);
  }

  @Override
  public final Optional<String> explainUnsupported(String argument) {
    return DockerOnlyArguments.explain(spec.name(), argument);
  }

  /** Prints each warning only once. */
  final void warn(String message) {
    if (warnings.add(message)) {
      err().println("Warning: " + message);
    }
  }

  /** Returns the same loader each time, because standard input can be read only once. */
  final ProjectLoader loader() {
    if (loader == null) {
      loader = parent.loader(this::warn);
    }
    return loader;
  }

  final ComposeProject load(List<String> services) {
    return loader().load(services);
  }

  final String projectName() {
    return parent.projectName(this::loader);
  }

  /** Returns false if the project is given only by its name. */
  final boolean hasFiles() {
    return !parent.hasOnlyName();
  }

  final Optional<ComposeProject> loadIfFiles() {
    return hasFiles() ? Optional.of(loader().loadUnchecked()) : Optional.empty();
  }

  /**
   * Returns the object names of services. Fails for one that is not in the files, if there are any.
   */
  final List<String> checkServices(List<String> services) {
    if (!services.isEmpty()) {
      loadIfFiles().ifPresent(project -> services.forEach(project::checkService));
    }
    return services.stream().map(ObjectNames::dnsLabel).toList();
  }

  /** Prints why services have failed, and returns the exit code. */
  final int report(String project, Map<String, String> failures) {
    failures.forEach((service, reason) -> err().println("error: " + service + ": " + reason));
    failures.keySet().stream()
        .findFirst()
        .ifPresent(service ->
            err()
                .println(
                    "See the logs with 'kontiki compose -p %s logs %s'."
                        .formatted(project, service)));
    return failures.isEmpty() ? 0 : 1;
  }

  final ProjectClient connect(KubeconfigOptions kubeconfig, String project) throws IOException {
    return new ProjectClient(
        new CtlApiConnection(kubeconfig.load(), ObjectNames.namespace(project), this::warn),
        project);
  }

  /** Prints all warnings and errors of the translation, and fails if there was an error. */
  final List<ServicePlan> translate(
      ComposeProject project, ProjectTranslator.Options options, TranslationOptions flags) {
    if (project.services().isEmpty()) {
      throw new ComposeException(
          project.allServices().entries().isEmpty()
              ? "the files have no services"
              : "every service has a profile; enable one with --profile");
    }
    Diagnostics diagnostics = new Diagnostics();
    List<ServicePlan> plans = ProjectTranslator.translate(project, options, diagnostics);
    diagnostics.warnings().forEach(this::warn);
    diagnostics.errors().forEach(error -> err().println("error: " + error));
    if (!diagnostics.errors().isEmpty()) {
      throw new ComposeException(
          "cannot translate the project; change the keys above, for example in an override file");
    }
    Optional<String> refusal = flags.skipped.check(diagnostics.restrictions(), this::warn);
    if (refusal.isPresent()) {
      throw new ComposeException(refusal.get());
    }
    if (flags.strict && !warnings.isEmpty()) {
      throw new ComposeException("--strict does not allow the warnings above");
    }
    return plans;
  }

  static String json(JsonObject document) {
    return new String(Json.writeIndented(document), UTF_8).strip() + "\n";
  }

  /** Falls back to JSON, which is valid YAML, if escaping would change an unquoted value. */
  static String yaml(JsonObject document) {
    String yaml = Yaml.write(document);
    return TerminalWriter.escape(yaml).equals(yaml) ? yaml : json(document);
  }

  final void printDocument(String text) throws IOException {
    out().print(text);
    if (TerminalWriter.raw(out()).checkError()) {
      throw new IOException("cannot write the output");
    }
  }
}
