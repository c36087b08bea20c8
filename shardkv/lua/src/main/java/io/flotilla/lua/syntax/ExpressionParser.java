package io.flotilla.lua.syntax;

import static io.flotilla.lua.runtime.Nil.NIL;

import io.flotilla.lua.runtime.Arithmetic;
import io.flotilla.lua.runtime.ValueOrigin;
import io.flotilla.lua.tree.Assignable;
import io.flotilla.lua.tree.Call;
import io.flotilla.lua.tree.Expression;
import io.flotilla.lua.tree.TableConstructor;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Reads expressions by precedence climbing. */
final class ExpressionParser {
  private static final int UNARY_PRECEDENCE = 7;

  /**
   * Lua has this many registers. Here the bound keeps the memory of a call small, which is not
   * metered.
   */
  private static final int LIST_LENGTH_MAX = 250;

  private static final List<String> SUFFIXES = List.of(".", "[", ":", "(", "{", Token.STRING);

  private final Tokens tokens;
  private final Scopes scopes;
  private final Nesting nesting;
  private final Function<Token, Expression> functionParser;

  ExpressionParser(
      Tokens tokens, Scopes scopes, Nesting nesting, Function<Token, Expression> functionParser) {
    this.tokens = tokens;
    this.scopes = scopes;
    this.nesting = nesting;
    this.functionParser = functionParser;
  }

  Expression expression() {
    return tighterThan(0);
  }

  List<Expression> list() {
    List<Expression> list = new ArrayList<>(2);
    do {
      list.add(expression());
      checkLength(list);
    } while (tokens.accept(","));
    return list;
  }

  void checkLength(List<?> list) {
    if (list.size() > LIST_LENGTH_MAX) {
      throw tokens.error("function or expression too complex");
    }
  }

  Assignable field(Expression table) {
    return new Assignable.Field(table, new Expression.Constant(tokens.name()), tokens.lastLine());
  }

  private Expression tighterThan(int limit) {
    nesting.enter();
    Expression left = operand();
    while (precedence(tokens.kind()) > limit) {
      String operator = tokens.take().kind();
      boolean groupsToTheRight = operator.equals("..") || operator.equals("^");
      Expression right = tighterThan(precedence(operator) - (groupsToTheRight ? 1 : 0));
      left = binary(operator, left, right, tokens.lastLine());
      nesting.wrap(Nesting.OPERATOR);
    }
    nesting.leave();
    return left;
  }

  private static int precedence(String operator) {
    return switch (operator) {
      case "or" -> 1;
      case "and" -> 2;
      case "==", "~=", "<", "<=", ">", ">=" -> 3;
      case ".." -> 4;
      case "+", "-" -> 5;
      case "*", "/", "%" -> 6;
      case "^" -> UNARY_PRECEDENCE + 1;
      default -> 0;
    };
  }

  private static Expression binary(String operator, Expression left, Expression right, int line) {
    return switch (operator) {
      case "and", "or" -> new Expression.Logical(operator.equals("or"), left, right);
      case "+" -> new Expression.Calculation(Arithmetic.ADD, left, right, line);
      case "-" -> new Expression.Calculation(Arithmetic.SUB, left, right, line);
      case "*" -> new Expression.Calculation(Arithmetic.MUL, left, right, line);
      case "/" -> new Expression.Calculation(Arithmetic.DIV, left, right, line);
      case "%" -> new Expression.Calculation(Arithmetic.MOD, left, right, line);
      case "^" -> new Expression.Calculation(Arithmetic.POW, left, right, line);
      default -> new Expression.Binary(operator, left, right, line);
    };
  }

  private Expression operand() {
    return switch (tokens.kind()) {
      case "not", "-", "#" -> {
        char operator = tokens.take().kind().charAt(0);
        Expression operand = tighterThan(UNARY_PRECEDENCE);
        nesting.wrap(Nesting.UNARY);
        yield new Expression.Unary(operator, operand, tokens.lastLine());
      }
      case Token.NUMBER, Token.STRING -> new Expression.Constant(tokens.take().value());
      case "true", "false" -> new Expression.Constant(tokens.take().kind().equals("true"));
      case "nil" -> {
        tokens.take();
        yield new Expression.Constant(NIL);
      }
      case "..." -> varargs();
      case "{" -> table();
      case "function" -> functionParser.apply(tokens.take());
      default -> suffixed();
    };
  }

  private Expression varargs() {
    if (!scopes.function().hasVarargs) {
      throw tokens.error("cannot use '...' outside a vararg function");
    }
    tokens.take();
    return new Expression.Varargs();
  }

  /** Reads what may be a call or the target of an assignment. */
  Expression suffixed() {
    nesting.enter();
    Expression expression = primary();
    while (SUFFIXES.contains(tokens.kind())) {
      if (tokens.accept(".")) {
        expression = field(expression);
      } else if (tokens.isAt("[")) {
        expression = new Assignable.Field(expression, bracketedKey(), tokens.lastLine());
      } else {
        Optional<ValueOrigin> method =
            tokens.accept(":")
                ? Optional.of(new ValueOrigin.Named("method", tokens.name()))
                : Optional.empty();
        int line = tokens.line();
        expression = new Call(expression, method, arguments(), line);
      }
      nesting.wrap(expression instanceof Call ? Nesting.LIST : Nesting.OPERATOR);
    }
    nesting.leave();
    return expression;
  }

  private Expression primary() {
    if (tokens.isAt(Token.NAME)) {
      return scopes.resolve(tokens.name(), tokens.lastLine());
    } else if (!tokens.isAt("(")) {
      throw tokens.error("unexpected symbol");
    }
    Token opener = tokens.take();
    Expression inner = expression();
    tokens.close(")", opener);
    nesting.wrap(Nesting.OPERATOR);
    return inner instanceof Expression.Constant
        ? inner
        : new Expression.Enclosed(inner, inner.kind(), inner.name());
  }

  private List<Expression> arguments() {
    if (tokens.isAt("{") || tokens.isAt(Token.STRING)) {
      return List.of(operand());
    } else if (!tokens.isAt("(")) {
      throw tokens.error("function arguments expected");
    } else if (tokens.line() != tokens.lastLine()) {
      throw tokens.error("ambiguous syntax (function call x new statement)");
    }
    Token opener = tokens.take();
    List<Expression> arguments = tokens.isAt(")") ? List.of() : list();
    tokens.close(")", opener);
    return arguments;
  }

  private Expression table() {
    nesting.enter();
    Token opener = tokens.take();
    List<TableConstructor.Item> items = new ArrayList<>();
    int keyCount = 0;
    boolean isSeparated = true;
    while (isSeparated && !tokens.isAt("}")) {
      Optional<Expression> key = itemKey();
      if (key.isPresent()) {
        tokens.expect("=");
        keyCount++;
      }
      items.add(new TableConstructor.Item(key, expression(), tokens.lastLine()));
      isSeparated = tokens.accept(",") || tokens.accept(";");
    }
    tokens.close("}", opener);
    nesting.wrap(Nesting.LIST);
    nesting.leave();
    return new TableConstructor(items, keyCount);
  }

  private Optional<Expression> itemKey() {
    if (tokens.isAt(Token.NAME) && tokens.isFollowedBy("=")) {
      return Optional.of(new Expression.Constant(tokens.name()));
    }
    return tokens.isAt("[") ? Optional.of(bracketedKey()) : Optional.empty();
  }

  private Expression bracketedKey() {
    tokens.take();
    Expression key = expression();
    tokens.expect("]");
    return key;
  }
}
