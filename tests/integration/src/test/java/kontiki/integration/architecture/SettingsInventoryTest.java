package kontiki.integration.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.Utf8Entry;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import kontiki.orchestrator.objects.settings.SettingChecker;
import org.junit.jupiter.api.Test;

/** Keeps a key of Kontiki from being added without a check of its value and spelling. */
class SettingsInventoryTest {
  private static final Pattern KEY = Pattern.compile("[a-z.-]*kontiki\\.io/[\\w-]+");

  /** Names of conditions, controllers, signers and extensions, which are not keys of metadata. */
  private static final Set<String> OTHER_NAMES =
      Set.of(
          "kontiki.io/AddressFromPool",
          "kontiki.io/IgnoredFields",
          "kontiki.io/gateway",
          "kontiki.io/load-balancer",
          "kontiki.io/node-to-node",
          "kontiki.io/servers",
          "kontiki.io/services",
          "kontiki.io/workload",
          "federation.kontiki.io/v1alpha1",
          "logsearch.kontiki.io/namespaces",
          "node-disk.kontiki.io/directory");

  /** Class files have the keys that the source puts together from constants too. */
  @Test
  void theCheckerKnowsEveryKey() {
    Map<String, String> keys = new TreeMap<>();
    for (ModuleGraph.Module module : ModuleGraph.MODULES) {
      for (CompiledClass one : CompiledClass.of(module)) {
        for (PoolEntry entry : one.model().constantPool()) {
          if (entry instanceof Utf8Entry text && text.stringValue().contains("kontiki.io/")) {
            KEY.matcher(text.stringValue())
                .results()
                .forEach(key -> keys.put(key.group(), one.name()));
          }
        }
      }
    }
    assertThat(keys).containsKeys("kontiki.io/serve", "node-disk.kontiki.io/directory");
    keys.keySet().removeIf(key -> OTHER_NAMES.contains(key) || SettingChecker.isKnown(key));
    assertThat(keys)
        .as("add a setting to MetadataSetting.all, or a key that only Kontiki writes to STATE_KEYS")
        .isEmpty();
  }
}
