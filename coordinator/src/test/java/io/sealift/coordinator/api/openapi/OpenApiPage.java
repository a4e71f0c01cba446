package io.sealift.coordinator.api.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.source.tree.CaseTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MemberReferenceTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreePathScanner;
import com.sun.source.util.TreeScanner;
import io.sealift.coordinator.account.AccessKeyRestrictions;
import io.sealift.protocol.api.AccountApi;
import io.sealift.protocol.api.ApiRoute;
import io.sealift.protocol.api.ConsequenceList;
import io.sealift.protocol.api.ErrorJson;
import io.sealift.runtime.json.StrictJson;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import javax.lang.model.element.Element;
import javax.lang.model.type.DeclaredType;
import javax.lang.model.type.TypeMirror;
import org.jspecify.annotations.Nullable;

/**
 * Writes the OpenAPI document from the code of the REST API. The file {@code openapi-base.json}
 * contains the facts that the code does not state.
 */
public final class OpenApiPage {
  private static final int LINE = 120;
  private static final String HTTP = "io.sealift.coordinator.http.";

  private final ApiSources sources;
  private final Schemas schemas;
  private final ObjectNode document;
  private final SortedMap<Integer, String> errors = new TreeMap<>();
  private final SortedMap<String, ObjectNode> paths = new TreeMap<>();

  private OpenApiPage(ApiSources sources, ObjectNode document) {
    this.sources = sources;
    this.schemas = new Schemas(sources);
    this.document = document;
  }

  /** Returns the document. */
  public static String write(Path repository) throws IOException {
    try (InputStream base = OpenApiPage.class.getResourceAsStream("openapi-base.json")) {
      ObjectNode document = (ObjectNode) StrictJson.mapper().readTree(base);
      OpenApiPage page = new OpenApiPage(ApiSources.read(repository), document);
      page.addErrors();
      page.addPaths();
      document.withObjectProperty("components").putObject("schemas").setAll(page.schemas.named());
      StringBuilder text = new StringBuilder();
      print(document, "", text);
      return text.append('\n').toString();
    }
  }

  /** Adds an answer for each status that a code of {@code Refusal} has. */
  private void addErrors() {
    ObjectNode error = schemas.of(sources.type("io.sealift.protocol.api.ErrorJson").asType());
    ObjectNode answers = document.withObjectProperty("components").putObject("responses");
    Map<String, Element> codes = new TreeMap<>();
    for (Element code :
        sources.type("io.sealift.protocol.api.Refusal.Code").getEnclosedElements()) {
      codes.put(code.getSimpleName().toString(), code);
    }
    new TreeScanner<@Nullable Void, @Nullable Void>() {
      @Override
      public @Nullable Void visitCase(CaseTree answered, @Nullable Void unused) {
        String code = answered.getExpressions().get(0).toString();
        // This code is for paths without the method, so no operation answers it.
        if (answered.getBody() instanceof LiteralTree status
            && !code.equals("METHOD_NOT_ALLOWED")) {
          String name = camelCase(code);
          errors.put((Integer) status.getValue(), name);
          ObjectNode answer = answers.putObject(name);
          answer.put("description", sources.description(codes.get(code)));
          answer.putObject("content").putObject("application/json").set("schema", error);
        }
        return null;
      }
    }.scan(sources.trees().getTree(sources.type("io.sealift.protocol.api.Refusal.Code")), null);
  }

  private static String camelCase(String constant) {
    StringBuilder name = new StringBuilder();
    for (String word : constant.split("_", -1)) {
      name.append(Character.toUpperCase(word.charAt(0)))
          .append(word.substring(1).toLowerCase(Locale.ROOT));
    }
    return name.toString();
  }

  private void addPaths() {
    TreePathScanner<@Nullable Void, @Nullable Void> routes =
        new TreePathScanner<>() {
          @Override
          public @Nullable Void visitMethodInvocation(
              MethodInvocationTree call, @Nullable Void unused) {
            Element route = sources.trees().getElement(getCurrentPath());
            if (route.getEnclosingElement().toString().equals(HTTP + "Routes")) {
              for (ExpressionTree argument : call.getArguments()) {
                if (argument instanceof MemberReferenceTree
                    || argument instanceof MethodInvocationTree) {
                  Element endpoint =
                      sources.trees().getElement(new TreePath(getCurrentPath(), argument));
                  Element constant =
                      sources
                          .trees()
                          .getElement(new TreePath(getCurrentPath(), call.getArguments().get(0)));
                  ApiRoute<?, ?> declared = route(constant);
                  addOperation(
                      route.getSimpleName().toString(),
                      declared,
                      endpoint,
                      name(endpoint, argument));
                  requireSameTypes(constant, declared);
                }
              }
            }
            return super.visitMethodInvocation(call, null);
          }
        };
    sources.units().forEach(unit -> routes.scan(unit, null));
    document.withObjectProperty("paths").removeAll().setAll(paths);
  }

  /**
   * The name of the method is the id. The words of an argument replace the verb: {@code
   * changeKey(KeyAction.CANCEL_DELETION)} is {@code cancelKeyDeletion}.
   */
  private static String name(Element endpoint, ExpressionTree argument) {
    String method = endpoint.getSimpleName().toString();
    if (!(argument instanceof MethodInvocationTree call)) {
      return method;
    }
    String action = call.getArguments().get(0).toString().toLowerCase(Locale.ROOT);
    String[] words = action.substring(action.indexOf('.') + 1).split("_", 2);
    return words[0]
        + method.replaceFirst("^[a-z]+", "")
        + (words.length == 1 ? "" : camelCase(words[1]));
  }

  /** No endpoint reads this parameter, because the request's handler does it for all. */
  private static void addAccount(ApiRoute<?, ?> route, ObjectNode operation) {
    if (AccessKeyRestrictions.allowsImpersonation(route.toString())
        && !operation.path("parameters").findValuesAsText("name").contains("account")) {
      operation
          .withArray("/parameters")
          .addObject()
          .put("name", "account")
          .put("in", "query")
          .put("description", "Acts for this account; only for administrators.")
          .putObject("schema")
          .put("type", "string");
    }
  }

  /** The request's handler reads these parameters, and adds the list to the endpoint's answer. */
  private void addConditions(ObjectNode operation) {
    for (String name : List.of("DryRun", "Consequences", "IfMatch")) {
      operation.withArray("/parameters").addObject().put("$ref", "#/components/parameters/" + name);
    }
    ObjectNode reference = schemas.of(sources.type(ConsequenceList.class.getName()).asType());
    document.withObject("/components/parameters/DryRun").set("x-answer", reference);
    ObjectNode list = resolve(reference);
    List<JsonNode> answers = new ArrayList<>(operation.path("responses").findValues("schema"));
    answers.add(schemas.of(sources.type(ErrorJson.class.getName()).asType()));
    ObjectNode fields = list.withObjectProperty("properties").deepCopy();
    // Some of these schemas are also those of requests.
    fields.forEach(field -> ((ObjectNode) field).put("readOnly", true));
    answers.forEach(answer -> resolve(answer).withObjectProperty("properties").setAll(fields));
  }

  private ObjectNode resolve(JsonNode reference) {
    String name = reference.path("$ref").asText();
    return Objects.requireNonNull(schemas.named().get(name.substring(name.lastIndexOf('/') + 1)));
  }

  /**
   * Adds an operation.
   *
   * @param route the method of {@code Routes} that adds the endpoint
   */
  private void addOperation(String route, ApiRoute<?, ?> declared, Element endpoint, String name) {
    String path = declared.path();
    String template = path.replaceAll(":(\\w+)", "{$1}");
    String method = declared.method().toLowerCase(Locale.ROOT);
    ObjectNode operation =
        paths
            .computeIfAbsent(
                template, added -> document.withObjectProperty("paths").withObjectProperty(added))
            .withObjectProperty(method)
            .put("operationId", name)
            .put("summary", inWords(name));
    operation.putArray("tags").add(tag(path));
    String description = sources.description(endpoint);
    if (!description.isEmpty()) {
      operation.put("description", description);
    }
    EndpointScanner scanner = new EndpointScanner(sources, schemas, new HashSet<>());
    if (route.equals("signIn")) {
      scanner.body(sources.type(HTTP + "RestAuthenticator.NewSession").asType(), operation);
    }
    scanner.scan(sources.trees().getPath(endpoint), operation);
    addAccount(declared, operation);
    if (route.startsWith("change")) {
      addConditions(operation);
    }
    if (!method.equals("post")) {
      operation.remove("requestBody");
    }
    if (route.startsWith("open") || route.equals("signIn")) {
      operation.putArray("security");
    }
    ObjectNode answers = operation.withObjectProperty("responses");
    errors.forEach((status, error) -> {
      if (isPossible(status, route, method)) {
        answers.putObject(String.valueOf(status)).put("$ref", "#/components/responses/" + error);
      }
    });
  }

  private static boolean isPossible(int status, String route, String method) {
    return switch (status) {
      case 412 -> route.startsWith("change");
      case 411, 507 -> method.equals("post");
      case 500, 503 -> true;
      default -> !route.equals("open");
    };
  }

  private static String inWords(String name) {
    String words = name.replaceAll("([A-Z])", " $1").toLowerCase(Locale.ROOT);
    return Character.toUpperCase(words.charAt(0)) + words.substring(1);
  }

  /** Clients have a class for each tag. */
  private static String tag(String path) {
    String[] parts = path.split("/", -1);
    return switch (parts[1].equals("v1") ? parts[2] : "") {
      case "", "openapi.json" -> "meta";
      case "audit", "sessions", "sign-in-links", "tokens", "usage" -> "accounts";
      case "agents" -> "regions";
      case "backup-files", "recovery-key" -> "backups";
      case "lookup" -> "images";
      default -> parts[2];
    };
  }

  /** Writes short values on one line, so a line is a field, a parameter or an answer. */
  private static void print(JsonNode value, String indent, StringBuilder text) {
    String line = value.toString();
    boolean isList = value.isArray() && value.path(0).isValueNode();
    if (value.isValueNode() || isList || indent.length() + line.length() < LINE) {
      text.append(line);
      return;
    }
    String separator = "\n" + indent + "  ";
    text.append(value.isArray() ? '[' : '{');
    if (value.isArray()) {
      for (JsonNode item : value) {
        text.append(separator);
        print(item, indent + "  ", text);
        separator = ",\n" + indent + "  ";
      }
    } else {
      for (Map.Entry<String, JsonNode> field : value.properties()) {
        text.append(separator).append('"').append(field.getKey()).append("\": ");
        print(field.getValue(), indent + "  ", text);
        separator = ",\n" + indent + "  ";
      }
    }
    text.append('\n').append(indent).append(value.isArray() ? ']' : '}');
  }

  private static ApiRoute<?, ?> route(Element constant) {
    try {
      Class<?> api = Class.forName(constant.getEnclosingElement().toString());
      return (ApiRoute<?, ?>) api.getField(constant.getSimpleName().toString()).get(null);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(
          "a route must be a constant in io.sealift.protocol.api: " + constant, e);
    }
  }

  /**
   * The command line relies on a route's types, so they must be the ones that its endpoint uses.
   */
  private void requireSameTypes(Element constant, ApiRoute<?, ?> route) {
    JsonNode operation =
        paths
            .get(route.path().replaceAll(":(\\w+)", "{$1}"))
            .path(route.method().toLowerCase(Locale.ROOT));
    List<? extends TypeMirror> types = ((DeclaredType) constant.asType()).getTypeArguments();
    // A browser signs in with a body that only the authenticator reads.
    if (!route.equals(AccountApi.CREATE_SESSION)) {
      requireType(constant, operation.path("requestBody"), types.get(0));
    }
    requireType(constant, operation.at("/responses/200"), types.get(1));
    requireType(constant, operation.at("/responses/202"), types.get(1));
  }

  private void requireType(Element constant, JsonNode message, TypeMirror declared) {
    JsonNode used = message.at("/content/application~1json/schema");
    if (used.has("$ref") && !used.equals(schemas.of(declared))) {
      throw new IllegalStateException(
          "%s declares %s, but its endpoint uses %s".formatted(constant, declared, used));
    }
  }
}
