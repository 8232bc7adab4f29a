package kontiki.orchestrator.api.cel;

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

/**
 * The functions that expressions can call. Kubernetes' functions are declared here and take
 * precedence over the standard functions of cel-java. Populated once, then immutable and
 * thread-safe.
 */
final class Functions {
  /** The implementation of a function. The receiver of a member function is the first argument. */
  interface Body {
    Object apply(Object[] arguments);
  }

  private record Overload(List<Kind> parameters, Body body) {
    boolean takes(Object[] arguments) {
      if (arguments.length != parameters.size()) {
        return false;
      }
      for (int i = 0; i < arguments.length; i++) {
        if (!parameters.get(i).form().isInstance(arguments[i])) {
          return false;
        }
      }
      return true;
    }
  }

  private final Map<String, List<CelOverloadDecl>> declarations = new LinkedHashMap<>();
  private final Map<String, List<Overload>> overloads = new HashMap<>();
  private final Map<String, CelFunctionOverload> standard = new HashMap<>();

  Functions(CelOptions options) {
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

  /**
   * Collects the function bindings that an extension library would register with the cel-java
   * runtime.
   */
  private void include(CelRuntimeLibrary library) {
    InvocationHandler taking =
        (builder, method, arguments) -> {
          if (arguments[0] instanceof Iterable<?> given) {
            given.forEach(each -> bind((CelFunctionBinding) each));
          }
          return builder;
        };
    library.setRuntimeOptions(
        (CelRuntimeBuilder)
            Proxy.newProxyInstance(
                CelRuntimeBuilder.class.getClassLoader(),
                new Class<?>[] {CelRuntimeBuilder.class},
                taking));
  }

  /** Declares and implements the global function {@code name(parameters)}. */
  Functions global(String name, Kind result, Body body, Kind... parameters) {
    List<Kind> kinds = List.of(parameters);
    declare(name, CelOverloadDecl.newGlobalOverload(id(name, kinds), result.type(), types(kinds)));
    return does(name, body, parameters);
  }

  /**
   * Declares and implements the member function {@code target.name(parameters)}. The receiver is
   * the first parameter.
   */
  Functions member(String name, Kind result, Body body, Kind... parameters) {
    List<Kind> kinds = List.of(parameters);
    declare(
        name,
        CelOverloadDecl.newMemberOverload("of_" + id(name, kinds), result.type(), types(kinds)));
    return does(name, body, parameters);
  }

  /** Implements a function that is declared elsewhere. */
  Functions does(String name, Body body, Kind... parameters) {
    overloads
        .computeIfAbsent(name, key -> new ArrayList<>())
        .add(new Overload(List.of(parameters), body));
    return this;
  }

  private void declare(String name, CelOverloadDecl overload) {
    declarations.computeIfAbsent(name, key -> new ArrayList<>()).add(overload);
  }

  private static ImmutableList<dev.cel.common.types.CelType> types(List<Kind> kinds) {
    return kinds.stream().map(Kind::type).collect(ImmutableList.toImmutableList());
  }

  private static String id(String name, List<Kind> kinds) {
    StringBuilder id = new StringBuilder("k8s_").append(name);
    for (Kind kind : kinds) {
      id.append('_').append(kind.type().name());
      kind.type().parameters().forEach(part -> id.append('_').append(part.name()));
    }
    return id.toString();
  }

  List<CelFunctionDecl> declarations() {
    List<CelFunctionDecl> functions = new ArrayList<>();
    declarations.forEach(
        (name, all) -> functions.add(CelFunctionDecl.newFunctionDeclaration(name, all)));
    return functions;
  }

  Object call(String name, Object[] arguments) {
    List<Overload> own = overloads.get(name);
    if (own != null) {
      for (Overload overload : own) {
        if (overload.takes(arguments)) {
          return overload.body().apply(arguments);
        }
      }
    }
    CelFunctionOverload known = standard.get(name);
    if (known == null) {
      throw EvaluationException.noSuchOverload();
    }
    try {
      return known.apply(arguments);
    } catch (CelDivideByZeroException e) {
      throw new EvaluationException(name.equals("_%_") ? "modulus by zero" : "division by zero");
    } catch (CelNumericOverflowException e) {
      throw new EvaluationException("integer overflow");
    } catch (CelOverloadNotFoundException | ClassCastException e) {
      throw EvaluationException.noSuchOverload();
    } catch (CelEvaluationException | RuntimeException e) {
      throw new EvaluationException(String.valueOf(e.getMessage()));
    }
  }
}
