package kontiki.orchestrator.cli.simulate;

import java.util.Arrays;
import java.util.stream.Collectors;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses the value of {@code --kind}. */
final class KindFlag implements ITypeConverter<PodKind> {
  @Override
  public PodKind convert(String word) {
    return Arrays.stream(PodKind.values())
        .filter(kind -> kind.word.equals(word))
        .findFirst()
        .orElseThrow(() ->
            new TypeConversionException(
                "'%s' is not one of %s"
                    .formatted(
                        word,
                        Arrays.stream(PodKind.values())
                            .map(PodKind::toString)
                            .collect(Collectors.joining(", ")))));
  }
}
