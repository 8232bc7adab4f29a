package kontiki.bench.simulate;

import java.util.Arrays;
import java.util.stream.Collectors;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses the value of {@code --kind}. */
final class SimulateKindFlagParser implements ITypeConverter<SimulatedPodKind> {
  @Override
  public SimulatedPodKind convert(String value) {
    return Arrays.stream(SimulatedPodKind.values())
        .filter(kind -> kind.flagValue.equals(value))
        .findFirst()
        .orElseThrow(() ->
            new TypeConversionException(
                "'%s' is not one of %s"
                    .formatted(
                        value,
                        Arrays.stream(SimulatedPodKind.values())
                            .map(SimulatedPodKind::toString)
                            .collect(Collectors.joining(", ")))));
  }
}
