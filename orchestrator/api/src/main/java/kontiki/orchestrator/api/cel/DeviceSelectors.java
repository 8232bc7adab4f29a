package kontiki.orchestrator.api.cel;

import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.types.CelType;
import dev.cel.common.types.CelTypes;
import dev.cel.common.types.MapType;
import dev.cel.common.types.OpaqueType;
import dev.cel.common.types.SimpleType;
import dev.cel.common.types.StructType;
import dev.cel.compiler.CelCompiler;
import dev.cel.extensions.CelExtensions;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.cel.internal.functions.CelBaseEnvironment;

/**
 * Type-checks the CEL expressions that select devices in DeviceClasses and ResourceClaims
 * (k8s.io/dynamic-resource-allocation/cel). Thread-safe.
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

  private static final CelCompiler COMPILER =
      CelBaseEnvironment.COMPILER
          .toCompilerBuilder()
          .addLibraries(CelExtensions.bindings())
          .addVar("device", DEVICE)
          .setTypeProvider(new CelBaseEnvironment.StructTypeProvider(List.of(DEVICE)))
          .build();

  private DeviceSelectors() {}

  private static CelType byDomainAndName(CelType value) {
    return MapType.create(SimpleType.STRING, MapType.create(SimpleType.STRING, value));
  }

  /** Returns why an expression is not a valid selector, or an empty list if it is valid. */
  public static List<String> problems(String expression) {
    try {
      CelAbstractSyntaxTree parsed =
          Environment.astOrThrow(COMPILER.parse(expression), "Syntax error: ");
      CelType type = Environment.astOrThrow(COMPILER.check(parsed), "").getResultType();
      return type.equals(SimpleType.BOOL) || type.equals(SimpleType.DYN)
          ? List.of()
          : List.of("must evaluate to bool or the unknown type, not " + CelTypes.format(type));
    } catch (CompilationException invalid) {
      return List.of(String.valueOf(invalid.getMessage()));
    }
  }
}
