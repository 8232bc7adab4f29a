package kontiki.orchestrator.cli.create;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.AbstractCtlCommand;
import kontiki.orchestrator.cli.DryRunOutputOptions;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code kontiki ctl create configmap}. */
@Command(
    name = "configmap",
    aliases = "cm",
    description = "Create a ConfigMap from files or literal values.",
    footer = {
      "",
      "Examples:",
      "  kontiki ctl create configmap settings --from-literal mode=fast",
      "  kontiki ctl create configmap site --from-file nginx.conf --from-file html/"
    })
final class CreateConfigMapCommand extends AbstractCtlCommand {
  @Mixin private final DryRunOutputOptions write = new DryRunOutputOptions();
  @Mixin private final CreateDataFromOptions data = new CreateDataFromOptions();

  @Parameters(paramLabel = "NAME", description = "The ConfigMap's name.")
  private String name = "";

  @Override
  public Integer call() throws IOException {
    JsonObject configMap = ResourceDiscovery.CONFIG_MAPS.newObject(name);
    data.read()
        .forEach((key, bytes) -> {
          String text = new String(bytes, StandardCharsets.UTF_8);
          if (Arrays.equals(bytes, text.getBytes(StandardCharsets.UTF_8))) {
            configMap.ensureObject("data").put(key, text);
          } else {
            configMap
                .ensureObject("binaryData")
                .put(key, Base64.getEncoder().encodeToString(bytes));
          }
        });
    write.create(cluster, ResourceDiscovery.CONFIG_MAPS, configMap);
    return 0;
  }
}
