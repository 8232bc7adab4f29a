package kontiki.base.cli;

import picocli.CommandLine.Option;

/** The flag {@code --yes} of a command that asks before a {@link DataLoss}. */
public final class YesFlag {
  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask before data is deleted. Without a terminal, this is required.")
  private boolean isSet;

  public boolean isSet() {
    return isSet;
  }
}
