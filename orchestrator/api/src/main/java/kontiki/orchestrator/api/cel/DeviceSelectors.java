package kontiki.orchestrator.api.cel;

import dev.cel.common.types.CelType;
import dev.cel.common.types.CelTypes;
import dev.cel.common.types.MapType;
import dev.cel.common.types.OpaqueType;
import dev.cel.common.types.SimpleType;
import dev.cel.common.types.StructType;
import dev.cel.extensions.CelExtensions;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import kontiki.orchestrator.api.cel.internal.functions.CelBaseEnvironment;
import kontiki.orchestrator.api.cel.internal.runtime.DeviceDomainMap;
import kontiki.orchestrator.api.cel.internal.types.Semver;
import kontiki.orchestrator.api.value.Quantity;

/**
 * Type-checks and evaluates the CEL expressions that select devices in DeviceClasses and
 * ResourceClaims (k8s.io/dynamic-resource-allocation/cel). Thread-safe.
 */
public final class DeviceSelectors {
  private static final StructType DEVICE =
      CelBaseEnvironment.struct(
          "kubernetes.DRADevice",
          Map.of(
              "driver",
              SimpleType.STRING,
              "allowMultipleAllocations",
              SimpleType.BOOL,
              "attributes",
              byDomainAndName(SimpleType.DYN),
              "capacity",
              byDomainAndName(OpaqueType.create("kubernetes.Quantity"))));

  private static final BoundedCompiler COMPILER =
      new BoundedCompiler(
          CelBaseEnvironment.COMPILER
              .toCompilerBuilder()
              .addLibraries(CelExtensions.bindings())
              .addVar("device", DEVICE)
              .setTypeProvider(new CelBaseEnvironment.StructTypeProvider(List.of(DEVICE)))
              .build());

  private DeviceSelectors() {}

  private static CelType byDomainAndName(CelType value) {
    return MapType.create(SimpleType.STRING, MapType.create(SimpleType.STRING, value));
  }

  /** Returns why an expression is not a valid selector, or an empty list if it is valid. */
  public static List<String> problems(String expression) {
    try {
      CelType type = COMPILER.check(expression).getResultType();
      return type.equals(SimpleType.BOOL) || type.equals(SimpleType.DYN)
          ? List.of()
          : List.of("must evaluate to bool or the unknown type, not " + CelTypes.format(type));
    } catch (CompilationException invalid) {
      return List.of(String.valueOf(invalid.getMessage()));
    }
  }

  /**
   * Compiles a selector into a test of {@link #variables}, which may throw {@link
   * EvaluationException}.
   *
   * @throws CompilationException if the expression has a syntax or type error, or is too complex
   */
  public static Predicate<Variables> compile(String text) {
    Expression expression =
        new Expression(text, COMPILER.check(text), CelBaseEnvironment.FUNCTIONS);
    return device -> {
      if (expression.evaluate(device, Budget.ofValidation()) instanceof Boolean matches) {
        return matches;
      }
      throw new EvaluationException("CEL result could not be converted to bool");
    };
  }

  /** Returns the value of a version attribute, or throws {@link EvaluationException}. */
  public static Object version(String text) {
    return Semver.parse(text, false);
  }

  /**
   * Describes a device to selectors. A name without a domain is in the driver's domain.
   *
   * @param attributes values of type Long, Boolean or String, or from {@link #version}
   */
  public static Variables variables(
      String driver,
      boolean allowMultipleAllocations,
      Map<String, Object> attributes,
      Map<String, Quantity> capacity) {
    Map<String, Object> device =
        Map.of(
            "driver",
            driver,
            "allowMultipleAllocations",
            allowMultipleAllocations,
            "attributes",
            new DeviceDomainMap(driver, attributes),
            "capacity",
            new DeviceDomainMap(driver, capacity));
    return name -> name.equals("device") ? device : null;
  }
}
