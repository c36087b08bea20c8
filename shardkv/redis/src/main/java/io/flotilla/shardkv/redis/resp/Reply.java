package io.flotilla.shardkv.redis.resp;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The answer to one request, in either version of the protocol. Strings hold one byte in each
 * character (ISO 8859-1), so that an error can quote a client's argument exactly.
 */
public sealed interface Reply {
  Reply OK = new Status("OK");
  Reply NIL = new Nil(false);
  Reply NIL_ARRAY = new Nil(true);
  Reply SYNTAX_ERROR = error("syntax error");

  /** A line of text, such as {@code OK}. */
  record Status(String text) implements Reply {}

  /**
   * An error, whose line begins with its code, such as {@code ERR} or {@code MOVED}.
   *
   * @param refusal present if Redis would have done what was asked. Clients get only the line.
   */
  record Failure(String line, Optional<Refusal> refusal) implements Reply {
    public Failure(String line) {
      this(line, Optional.empty());
    }

    public String code() {
      return line.split(" ", 2)[0];
    }
  }

  /** A signed integer. */
  record Int(long value) implements Reply {}

  /** A byte string. */
  record Bulk(ByteString bytes) implements Reply {}

  /** Text in a format of three letters. Version 2 sends it as a byte string. */
  record Verbatim(String format, String text) implements Reply {
    /** Plain text for people. */
    public Verbatim(String text) {
      this("txt", text);
    }
  }

  /** A script's true or false. Version 2 sends it as 1 or 0. */
  record Bool(boolean value) implements Reply {}

  /** A double, or a script's big integer. Version 2 sends it as a byte string. */
  record Numeral(boolean isDouble, String text) implements Reply {}

  /** No value. Version 2 has one form in place of a byte string, and one in place of an array. */
  record Nil(boolean isArray) implements Reply {}

  /**
   * The result of a command whose messages are still to be sent. No client gets it in this form.
   *
   * @param requests at least one PUBLISH or SPUBLISH
   * @param reply that of a script; empty if it is the number of receivers
   */
  record Publishing(List<Request> requests, Optional<Reply> reply) implements Reply {}

  /** A reply that consists of others. */
  sealed interface Aggregate extends Reply {
    List<Reply> items();
  }

  /** A sequence. */
  record Array(List<Reply> items) implements Aggregate {}

  /** A set. Version 2 sends it as an array. */
  record Members(List<Reply> items) implements Aggregate {}

  /** A map, as names and values in turns. Version 2 sends it as an array. */
  record Pairs(List<Reply> items) implements Aggregate {}

  /**
   * Items that belong together in twos. Version 3 sends an array for each two, and version 2 one
   * for all.
   */
  record Couples(List<Reply> items) implements Aggregate {
    /** The form of version 3. */
    public Array nested() {
      return inTwos(items);
    }
  }

  /** A map, as names and values in turns. Version 2 sends an array for each two. */
  record Keyed(List<Reply> items) implements Aggregate {
    /** The reply that it is sent as. */
    public Aggregate form(boolean isResp3) {
      return isResp3 ? new Pairs(items) : inTwos(items);
    }
  }

  private static Array inTwos(List<Reply> items) {
    return new Array(
        IntStream.range(0, items.size() / 2)
            .<Reply>mapToObj(i -> new Array(items.subList(2 * i, 2 * i + 2)))
            .toList());
  }

  /** Whether it is an error that Redis would not have given. */
  static boolean isRefusal(Reply reply) {
    return reply instanceof Failure failure && failure.refusal.isPresent();
  }

  /** An error with the general code {@code ERR}. */
  static Reply error(String message) {
    return new Failure("ERR " + message);
  }

  /** The error for a command that has too few or too many arguments. */
  static Reply wrongArity(String command) {
    return error("wrong number of arguments for '" + command + "' command");
  }

  /** The reply to TIME. */
  static Reply time(long micros) {
    return array(of(Long.toString(micros / 1_000_000)), of(Long.toString(micros % 1_000_000)));
  }

  /** The reply to PING or ECHO. */
  static Reply pong(Request request) {
    return switch (request.size()) {
      case 1 -> new Status("PONG");
      case 2 -> of(request.word(1));
      default -> wrongArity("ping");
    };
  }

  static Reply of(long value) {
    return new Int(value);
  }

  static Reply of(ByteString bytes) {
    return new Bulk(bytes);
  }

  /** A byte string. */
  static Reply of(String text) {
    return new Bulk(ByteString.copyFrom(text, StandardCharsets.ISO_8859_1));
  }

  static Reply orNil(Optional<ByteString> value) {
    return value.map(Reply::of).orElse(NIL);
  }

  /** The integer 1 or 0. */
  static Reply truth(boolean holds) {
    return of(holds ? 1 : 0);
  }

  static Reply array(Reply... items) {
    return new Array(List.of(items));
  }

  static Reply pairs(Reply... namesAndValues) {
    return new Pairs(List.of(namesAndValues));
  }
}
