package kontiki.orchestrator.cli.modify;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.api.yaml.Yaml;
import kontiki.orchestrator.cli.AbstractCtlCommand;
import kontiki.orchestrator.cli.DryRunOutputOptions;
import kontiki.orchestrator.cli.EmptyAsAbsent;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.ManifestReader;
import kontiki.orchestrator.cli.client.ObjectPatch;
import kontiki.orchestrator.cli.client.ResourceArgument;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.cli.manifest.ManifestSource;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.PatchType;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki ctl patch}: sends a patch that the user has written. */
@Command(
    name = "patch",
    description = "Change fields of objects with a patch.",
    footer = {
      "",
      "Examples:",
      "  kontiki ctl patch cronjob backup -p '{\"spec\":{\"suspend\":true}}'",
      "  kontiki ctl patch pv data --type json -p"
          + " '[{\"op\":\"remove\",\"path\":\"/spec/claimRef\"}]'",
      "  kontiki ctl patch pod web --subresource resize --patch-file limits.yaml"
    })
public final class PatchCommand extends AbstractCtlCommand {
  @Mixin private final DryRunOutputOptions write = new DryRunOutputOptions();

  @Parameters(
      arity = "1..*",
      paramLabel = "TYPE NAME... | TYPE/NAME",
      description = "The objects to change.")
  private List<String> arguments = List.of();

  @Option(
      names = {"-p", "--patch"},
      paramLabel = "PATCH",
      description = "The patch, as JSON or YAML.")
  private String text = "";

  @Option(
      names = "--patch-file",
      paramLabel = "FILE",
      description = "A file that contains the patch.")
  private String file = "";

  @Option(
      names = "--type",
      paramLabel = "strategic|merge|json",
      description =
          "The type of the patch (default: strategic). A custom resource needs merge or json.")
  private String type = "strategic";

  @Option(
      names = "--subresource",
      converter = EmptyAsAbsent.class,
      paramLabel = "NAME",
      description = "Patch a subresource, such as status, scale or resize.")
  private @Nullable String subresource;

  @Override
  public Integer call() throws IOException, InterruptedException {
    ObjectPatch patch = new ObjectPatch(patchType(), body());
    try (CtlApiConnection session = cluster.open()) {
      List<ResourceArgument> targets = ResourceArgument.parse(session.discovery(), arguments);
      if (targets.getFirst().name().isEmpty()) {
        throw usageError("specify the name of the object to patch");
      }
      forEach(targets, target -> patch(session, target, patch));
      return exitCode();
    }
  }

  private void patch(CtlApiConnection session, ResourceArgument target, ObjectPatch patch) {
    ResourceDiscovery.Resource resource = target.resource();
    String path =
        resource.path(session.namespace(), target.requireName())
            + (subresource == null
                ? ""
                : "/" + ResourceDiscovery.segment("subresource", subresource));
    JsonObject before = session.get(path);
    JsonObject after;
    try {
      after =
          write.isClientDryRun()
              ? patch.applyTo(before)
              : session.patch(path + write.query("kontiki"), resource.kind(), patch);
    } catch (ApiException e) {
      if (e.code() != 415 || patch.type() != PatchType.STRATEGIC) {
        throw e;
      }
      throw new IllegalArgumentException(
          resource.qualified() + " needs --type merge or --type json", e);
    }
    write.report(after, after.equals(before) ? "patched (no change)" : "patched");
  }

  private PatchType patchType() {
    return switch (type.toLowerCase(Locale.ROOT)) {
      case "strategic", "" -> PatchType.STRATEGIC;
      case "merge" -> PatchType.MERGE;
      case "json" -> PatchType.JSON;
      default -> throw usageError("--type must be strategic, merge or json");
    };
  }

  private Object body() throws IOException {
    if (text.isEmpty() == file.isEmpty()) {
      throw usageError("specify one of --patch and --patch-file");
    }
    byte[] bytes =
        (text.isEmpty() ? ManifestReader.text(file) : text).getBytes(StandardCharsets.UTF_8);
    try {
      List<@Nullable Object> documents = Yaml.parseAll(bytes, ManifestSource.LIMITS);
      Object patch = documents.size() == 1 ? documents.getFirst() : null;
      if (patch instanceof JsonObject || patch instanceof JsonArray) {
        return patch;
      }
    } catch (TreeSyntaxException e) {
      throw new IllegalArgumentException("cannot parse the patch: " + e.getMessage(), e);
    }
    throw new IllegalArgumentException(
        "cannot parse the patch: it must be one object, or for --type json one list");
  }
}
