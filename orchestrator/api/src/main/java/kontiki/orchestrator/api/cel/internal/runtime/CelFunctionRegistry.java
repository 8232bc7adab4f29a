package kontiki.orchestrator.api.cel.internal.runtime;

import com.google.common.collect.ImmutableList;
import dev.cel.common.CelFunctionDecl;
import dev.cel.common.CelOptions;
import dev.cel.common.CelOverloadDecl;
import dev.cel.common.exceptions.CelDivideByZeroException;
import dev.cel.common.exceptions.CelNumericOverflowException;
import dev.cel.common.exceptions.CelOverloadNotFoundException;
import dev.cel.extensions.CelExtensions;
import dev.cel.runtime.CelEvaluationException;
import dev.cel.runtime.CelFunctionBinding;
import dev.cel.runtime.CelFunctionOverload;
import dev.cel.runtime.CelRuntimeBuilder;
import dev.cel.runtime.CelRuntimeLibrary;
import dev.cel.runtime.CelStandardFunctions;
import dev.cel.runtime.RuntimeEquality;
import dev.cel.runtime.RuntimeHelpers;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.cel.EvaluationException;
import kontiki.orchestrator.api.cel.internal.types.CelValueType;

/**
 * The functions that expressions can call. Kubernetes' functions are declared here and take
 * precedence over the standard functions of cel-java. Populated once, then immutable and
 * thread-safe.
 */
public final class CelFunctionRegistry {
  /** The implementation of a function. The receiver of a member function is the first argument. */
  public interface Body {
    Object apply(Object[] arguments);
  }

  private record Overload(List<CelValueType> parameters, Body body) {
    boolean accepts(Object[] arguments) {
      if (arguments.length != parameters.size()) {
        return false;
      }
      for (int i = 0; i < arguments.length; i++) {
        if (!parameters.get(i).javaClass().isInstance(arguments[i])) {
          return false;
        }
      }
      return true;
    }
  }

  private static final List<String> CONVERSIONS =
      List.of("bool", "double", "duration", "int", "string", "timestamp", "uint");

  private final Map<String, List<CelOverloadDecl>> declarations = new LinkedHashMap<>();
  private final Map<String, List<Overload>> overloads = new HashMap<>();
  private final Map<String, CelFunctionOverload> standard = new HashMap<>();

  public CelFunctionRegistry(CelOptions options) {
    RuntimeEquality equality = RuntimeEquality.create(RuntimeHelpers.create(), options);
    CelStandardFunctions.newBuilder()
        .build()
        .newFunctionBindings(equality, options)
        .forEach(this::bind);
    include(CelExtensions.strings());
  }

  private void bind(CelFunctionBinding binding) {
    standard.put(binding.getOverloadId(), binding.getDefinition());
  }

  /** Collects the function bindings that an extension would register with the cel-java runtime. */
  private void include(CelRuntimeLibrary library) {
    InvocationHandler collector =
        (builder, method, arguments) -> {
          if (arguments[0] instanceof Iterable<?> bindings) {
            bindings.forEach(each -> bind((CelFunctionBinding) each));
          }
          return builder;
        };
    library.setRuntimeOptions(
        (CelRuntimeBuilder)
            Proxy.newProxyInstance(
                CelRuntimeBuilder.class.getClassLoader(),
                new Class<?>[] {CelRuntimeBuilder.class},
                collector));
  }

  /** Declares and implements the global function {@code name(parameters)}. */
  public CelFunctionRegistry global(
      String name, CelValueType result, Body body, CelValueType... parameters) {
    List<CelValueType> kinds = List.of(parameters);
    declare(name, CelOverloadDecl.newGlobalOverload(id(name, kinds), result.type(), types(kinds)));
    return implement(name, body, parameters);
  }

  /**
   * Declares and implements the member function {@code target.name(parameters)}. The receiver is
   * the first parameter.
   */
  public CelFunctionRegistry member(
      String name, CelValueType result, Body body, CelValueType... parameters) {
    List<CelValueType> kinds = List.of(parameters);
    declare(
        name,
        CelOverloadDecl.newMemberOverload("of_" + id(name, kinds), result.type(), types(kinds)));
    return implement(name, body, parameters);
  }

  /** Implements a function that is declared elsewhere. */
  public CelFunctionRegistry implement(String name, Body body, CelValueType... parameters) {
    overloads
        .computeIfAbsent(name, key -> new ArrayList<>())
        .add(new Overload(List.of(parameters), body));
    return this;
  }

  private void declare(String name, CelOverloadDecl overload) {
    declarations.computeIfAbsent(name, key -> new ArrayList<>()).add(overload);
  }

  private static ImmutableList<dev.cel.common.types.CelType> types(List<CelValueType> kinds) {
    return kinds.stream().map(CelValueType::type).collect(ImmutableList.toImmutableList());
  }

  private static String id(String name, List<CelValueType> kinds) {
    StringBuilder id = new StringBuilder("k8s_").append(name);
    for (CelValueType kind : kinds) {
      id.append('_').append(kind.type().name());
      kind.type().parameters().forEach(part -> id.append('_').append(part.name()));
    }
    return id.toString();
  }

  public List<CelFunctionDecl> declarations() {
    List<CelFunctionDecl> functions = new ArrayList<>();
    declarations.forEach(
        (name, all) -> functions.add(CelFunctionDecl.newFunctionDeclaration(name, all)));
    return functions;
  }

  private static String conversionError(String target, Object value) {
    return "type conversion error from '" + CelTypeValue.of(value).name() + "' to '" + target + "'";
  }

  public Object call(String name, Object[] arguments) {
    List<Overload> candidates = overloads.get(name);
    if (candidates != null) {
      for (Overload overload : candidates) {
        if (overload.accepts(arguments)) {
          return overload.body().apply(arguments);
        }
      }
    }
    CelFunctionOverload fallback = standard.get(name);
    if (fallback == null) {
      throw CelValues.noSuchOverload();
    }
    try {
      return fallback.apply(arguments);
    } catch (CelDivideByZeroException e) {
      throw new EvaluationException(name.equals("_%_") ? "modulus by zero" : "division by zero");
    } catch (CelNumericOverflowException e) {
      throw new EvaluationException("integer overflow");
    } catch (CelOverloadNotFoundException | ClassCastException e) {
      throw CelValues.noSuchOverload();
    } catch (CelEvaluationException | RuntimeException e) {
      throw new EvaluationException(
          CONVERSIONS.contains(name)
              ? conversionError(name, arguments[0])
              : String.valueOf(e.getMessage()));
    }
  }
}
