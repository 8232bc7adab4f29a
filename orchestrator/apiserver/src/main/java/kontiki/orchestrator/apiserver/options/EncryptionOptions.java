package kontiki.orchestrator.apiserver.options;

import java.nio.file.Path;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings;
import kontiki.orchestrator.apiserver.reload.ReloadableConfig;
import kontiki.orchestrator.apiserver.reload.ReloadableConfig.Source;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Flags for encryption at rest. */
public final class EncryptionOptions {
  private static final String FLAG = "--encryption-provider-config";

  @Option(
      names = FLAG,
      paramLabel = "FILE",
      description = "EncryptionConfiguration file for encryption at rest. Default: no encryption.")
  private @Nullable Path file;

  @Option(
      names = "--encryption-provider-config-automatic-reload",
      description = "Reload the encryption configuration when the file changes.")
  private boolean reload;

  public ReloadableConfig<EncryptionSettings> settings() {
    Path given = file;
    if (given == null) {
      if (reload) {
        throw new IllegalArgumentException(
            "--encryption-provider-config-automatic-reload: requires " + FLAG);
      }
      return ReloadableConfig.fixed(EncryptionSettings.NONE);
    }
    byte[] content = ApiServerFlagParser.readFile(FLAG, given);
    EncryptionSettings first =
        ApiServerFlagParser.parseOrFail(FLAG, content, EncryptionConfigFile::read);
    return reload
        ? new ReloadableConfig<>(first, new Source<>(given, content, EncryptionConfigFile::read))
        : ReloadableConfig.fixed(first);
  }
}
