package kontiki.orchestrator.cli.create;

import java.io.IOException;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.AbstractCtlCommand;
import kontiki.orchestrator.cli.ArgumentParser;
import kontiki.orchestrator.cli.DryRunOutputOptions;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki ctl create quota}. */
@Command(
    name = "quota",
    aliases = "resourcequota",
    description = "Create a ResourceQuota.",
    footer = {
      "",
      "Examples:",
      "  kontiki ctl create quota compute -n shop --hard cpu=4,memory=8Gi,pods=20"
    })
final class CreateQuotaCommand extends AbstractCtlCommand {
  @Mixin private final DryRunOutputOptions write = new DryRunOutputOptions();

  @Parameters(paramLabel = "NAME", description = "The quota's name.")
  private String name = "";

  @Option(
      names = "--hard",
      required = true,
      paramLabel = "RESOURCE=QUANTITY,...",
      description = "The limits.")
  private String hard = "";

  @Override
  public Integer call() throws IOException {
    JsonObject quota = ResourceDiscovery.RESOURCE_QUOTAS.newObject(name);
    quota
        .ensureObject("spec")
        .putUnlessEmpty("hard", ArgumentParser.labels("--hard", List.of(hard)));
    write.create(cluster, ResourceDiscovery.RESOURCE_QUOTAS, quota.put("status", new JsonObject()));
    return 0;
  }
}
