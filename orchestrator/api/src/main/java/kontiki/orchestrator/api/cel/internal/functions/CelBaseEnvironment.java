package kontiki.orchestrator.api.cel.internal.functions;

import static dev.cel.extensions.CelListsExtensions.Function.DISTINCT;
import static dev.cel.extensions.CelListsExtensions.Function.FLATTEN;
import static dev.cel.extensions.CelListsExtensions.Function.RANGE;
import static dev.cel.extensions.CelListsExtensions.Function.REVERSE;
import static dev.cel.extensions.CelListsExtensions.Function.SLICE;
import static dev.cel.extensions.CelListsExtensions.Function.SORT;

import com.google.common.collect.ImmutableCollection;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.errorprone.annotations.Immutable;
import dev.cel.common.CelOptions;
import dev.cel.common.types.CelType;
import dev.cel.common.types.CelTypeProvider;
import dev.cel.common.types.StructType;
import dev.cel.compiler.CelCompiler;
import dev.cel.compiler.CelCompilerFactory;
import dev.cel.extensions.CelExtensions;
import dev.cel.extensions.CelStringExtensions;
import dev.cel.parser.CelStandardMacro;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import kontiki.orchestrator.api.cel.internal.runtime.CelFunctionRegistry;

/**
 * The base CEL environment, without variables: the compiler, the standard functions and Kubernetes'
 * functions. Initialized once, when the first expression is compiled.
 */
public final class CelBaseEnvironment {
  public static final CelOptions OPTIONS =
      CelOptions.current()
          .enableHeterogeneousNumericComparisons(true)
          .maxExpressionCodePointSize(100_000)
          .build();

  public static final CelFunctionRegistry FUNCTIONS = functions();
  public static final CelCompiler COMPILER = compiler();

  private CelBaseEnvironment() {}

  private static CelFunctionRegistry functions() {
    CelFunctionRegistry functions = new CelFunctionRegistry(OPTIONS);
    CoreFunctions.addTo(functions);
    ListFunctions.addTo(functions);
    SetFunctions.addTo(functions);
    StringFunctions.addTo(functions);
    QuantityAndSemverFunctions.addTo(functions);
    NetworkFunctions.addTo(functions);
    FormatFunctions.addTo(functions);
    AuthorizerFunctions.addTo(functions);
    return functions;
  }

  private static CelCompiler compiler() {
    return CelCompilerFactory.standardCelCompilerBuilder()
        .setOptions(OPTIONS)
        .setStandardMacros(CelStandardMacro.STANDARD_MACROS)
        .addLibraries(
            // StringFunctions declares format, because it must print values as Kubernetes does.
            CelExtensions.strings(
                EnumSet.complementOf(EnumSet.of(CelStringExtensions.Function.FORMAT))),
            CelExtensions.sets(),
            CelExtensions.lists(SLICE, FLATTEN, RANGE, DISTINCT, REVERSE, SORT),
            CelExtensions.optional(),
            CelExtensions.comprehensions())
        .addFunctionDeclarations(FUNCTIONS.declarations())
        .build();
  }

  /** Creates a struct type with the given fields. */
  public static StructType struct(String name, Map<String, CelType> fields) {
    ImmutableMap<String, CelType> known = ImmutableMap.copyOf(fields);
    return StructType.create(name, known.keySet(), field -> Optional.ofNullable(known.get(field)));
  }

  /** Provides the struct types of an expression's variables to the type checker. */
  @Immutable
  public static final class StructTypeProvider implements CelTypeProvider {
    private final ImmutableMap<String, CelType> byName;

    public StructTypeProvider(Iterable<StructType> types) {
      ImmutableMap.Builder<String, CelType> named = ImmutableMap.builder();
      types.forEach(type -> named.put(type.name(), type));
      this.byName = named.buildOrThrow();
    }

    @Override
    public ImmutableCollection<CelType> types() {
      return ImmutableList.copyOf(byName.values());
    }

    @Override
    public Optional<CelType> findType(String name) {
      return Optional.ofNullable(byName.get(name));
    }
  }
}
