package kontiki.orchestrator.cli;

import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.client.ObjectPatch;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.PatchType;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The {@code --dry-run} option of the commands that change objects. */
public class DryRunOption {
  /** The values of {@code --dry-run}. */
  enum DryRun {
    none,
    client,
    server
  }

  /** Also accepts the booleans of older kubectl versions. */
  static final class DryRunConverter implements ITypeConverter<DryRun> {
    @Override
    public DryRun convert(String text) {
      return switch (text) {
        case "none", "false" -> DryRun.none;
        case "client", "true" -> DryRun.client;
        case "server" -> DryRun.server;
        default ->
            throw new TypeConversionException("'" + text + "' is not none, client or server");
      };
    }
  }

  @Option(
      names = "--dry-run",
      arity = "0..1",
      fallbackValue = "client",
      preprocessor = OptionalValuePreprocessor.class,
      converter = DryRunConverter.class,
      paramLabel = "client|server",
      description = "Do not persist changes; 'server' also validates them on the server.")
  private DryRun dryRun = DryRun.none;

  public boolean isDryRun() {
    return dryRun != DryRun.none;
  }

  public boolean isClientDryRun() {
    return dryRun == DryRun.client;
  }

  /** Returns the query string of a write request. */
  public String query(String fieldManager) {
    return "?fieldManager=" + ApiRequest.escape(fieldManager) + (isDryRun() ? "&dryRun=All" : "");
  }

  /** Returns the suffix that marks an outcome as a dry run. */
  public String dryRunSuffix() {
    return switch (dryRun) {
      case none -> "";
      case client -> " (dry run)";
      case server -> " (server dry run)";
    };
  }

  /** Applies a merge patch and returns the result. */
  public JsonObject patch(CtlApiConnection session, CtlFetchedObject target, JsonObject patch) {
    return patch(session, target, new ObjectPatch(PatchType.MERGE, patch));
  }

  /** Applies a patch and returns the result. */
  public JsonObject patch(CtlApiConnection session, CtlFetchedObject target, ObjectPatch patch) {
    return isClientDryRun()
        ? patch.applyTo(target.json())
        : session.patch(target.path() + query("kontiki"), target.kind(), patch);
  }
}
