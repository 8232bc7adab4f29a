package kontiki.orchestrator.cli;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;

/** Treats a flag with an empty or blank value as not given, as kubectl does. */
public final class EmptyAsAbsent implements ITypeConverter<String> {
  @Override
  public @Nullable String convert(String text) {
    return text.isBlank() ? null : text;
  }
}
