package kontiki.orchestrator.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.ManifestReader;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.cli.output.ObjectPrinter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code --dry-run} and {@code -o} options of the commands that change objects. */
public final class DryRunOutputOptions extends DryRunOption {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec = CommandSpec.create();

  @Option(names = "--show-managed-fields", description = ObjectPrinter.SHOW_MANAGED_FIELDS)
  private boolean showManagedFields;

  private @Nullable ObjectPrinter printer;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORMAT",
      description = "Print the object: " + ObjectPrinter.FORMATS + ".")
  void output(String format) {
    try {
      printer = format.isEmpty() ? null : new ObjectPrinter(format, true);
    } catch (IOException | IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage(), e);
    }
  }

  boolean printsNames() {
    return printer != null && printer.printsNames();
  }

  public boolean printsObjects() {
    return printer != null && !printer.printsNames();
  }

  /** Creates an object; returns the result, which in a client dry run is the object itself. */
  public JsonObject create(CtlApiConnection session, String collection, JsonObject object) {
    String path = collection + query("kontiki-create") + "&fieldValidation=Strict";
    return isClientDryRun() ? object : session.send("POST", path, CtlApiConnection.JSON, object);
  }

  /**
   * Creates and reports an object that a command has built from its flags. A client dry run needs
   * neither a cluster nor a kubeconfig.
   */
  public void create(
      CtlConnectionOptions cluster, ResourceDiscovery.Resource resource, JsonObject object)
      throws IOException {
    // Otherwise 'create -R --dry-run deployment' would ignore both flags and create the object.
    for (CommandSpec ancestor = spec.parent();
        ancestor != null && ancestor.parent() != null;
        ancestor = ancestor.parent()) {
      if (!ancestor.commandLine().getParseResult().matchedOptions().isEmpty()) {
        throw new ParameterException(
            spec.commandLine(), "put the flags after '" + spec.name() + "'");
      }
    }
    if (ManifestReader.name(object).isEmpty()
        && object.stringAt("metadata", "generateName") == null) {
      throw new IllegalArgumentException("resource name may not be empty");
    }
    if (resource.namespaced()) {
      cluster.setNamespace(object);
    }
    if (isClientDryRun()) {
      report(object, "created");
      return;
    }
    try (CtlApiConnection session = cluster.open()) {
      report(create(session, resource.path(session.namespace()), object), "created");
    }
  }

  /** Prints the object if {@code -o} is given, or else a line such as {@code pod/web created}. */
  public void report(JsonObject object, String outcome) {
    print(
        printer == null
            ? ObjectPrinter.name(object) + " " + outcome + dryRunSuffix() + "\n"
            : printer.withManagedFields(showManagedFields).format(object));
  }

  /** Prints the objects in the format of {@code -o}: several as one List. */
  void printAll(List<JsonObject> objects) {
    if (objects.size() == 1) {
      report(objects.getFirst(), "");
    } else if (printer != null) {
      print(printer.withManagedFields(showManagedFields).format(objects, new JsonObject()));
    }
  }

  private void print(String text) {
    PrintWriter out = spec.commandLine().getOut();
    (printer == null ? out : printer.destination(out)).print(text);
    out.flush();
  }
}
