package io.sealift.coordinator.api.openapi;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MemberReferenceTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreePathScanner;
import io.sealift.protocol.api.Empty;
import io.sealift.runtime.json.StrictJson;
import java.util.Set;
import javax.lang.model.element.Element;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.TypeElement;
import javax.lang.model.element.VariableElement;
import javax.lang.model.type.DeclaredType;
import javax.lang.model.type.TypeMirror;
import org.jspecify.annotations.Nullable;

/**
 * Finds the parameters, the body and the answers of an operation in the code of its endpoint and of
 * the methods that it calls.
 */
final class EndpointScanner extends TreePathScanner<@Nullable Void, ObjectNode> {
  private static final String JSON = "application/json";

  private final ApiSources sources;
  private final Schemas schemas;
  private final Set<Element> visited;

  EndpointScanner(ApiSources sources, Schemas schemas, Set<Element> visited) {
    this.sources = sources;
    this.schemas = schemas;
    this.visited = visited;
  }

  @Override
  public @Nullable Void visitMethodInvocation(MethodInvocationTree call, ObjectNode operation) {
    Element method = element(getCurrentPath());
    TypeMirror result = sources.trees().getTypeMirror(getCurrentPath());
    switch (method.getEnclosingElement().getSimpleName() + "." + method.getSimpleName()) {
      case "RestCall.id" ->
          parameter("path", call.getArguments().get(0), schemas.of(result), operation);
      case "RestCall.header" ->
          parameter("header", call.getArguments().get(0), schema("string"), operation);
      case "RestCall.query" -> query(result, operation);
      case "RestCall.body" -> body(result, operation);
      case "RestCall.requireNoBody" ->
          body(sources.type(Empty.class.getName()).asType(), operation);
      case "RestCall.requireAdministrator" ->
          operation.put("summary", operation.path("summary").asText() + " (administrators only)");
      case "Response.ok" -> answer(200, type(call.getArguments().get(0)), operation);
      case "Response.accepted" -> answer(202, type(call.getArguments().get(0)), operation);
      case "Response.empty" -> answer(200, JSON, empty(), operation);
      case "Response.text" -> text(call.getArguments().get(0), operation);
      default -> follow(method, operation);
    }
    return super.visitMethodInvocation(call, operation);
  }

  @Override
  public @Nullable Void visitMemberReference(MemberReferenceTree reference, ObjectNode operation) {
    Element method = element(getCurrentPath());
    if (reference.toString().equals("Response::ok")) {
      DeclaredType function = (DeclaredType) sources.trees().getTypeMirror(getCurrentPath());
      answer(200, function.getTypeArguments().get(0), operation);
    } else {
      follow(method, operation);
    }
    return super.visitMemberReference(reference, operation);
  }

  @Override
  public @Nullable Void visitNewClass(NewClassTree created, ObjectNode operation) {
    switch (created.getIdentifier().toString()) {
      case "Response.Json" -> {
        int status = (Integer) ((LiteralTree) created.getArguments().get(0)).getValue();
        answer(status, type(created.getArguments().get(1)), operation);
      }
      case "Response.Events" -> answer(200, "text/event-stream", schema("string"), operation);
      default -> {}
    }
    return super.visitNewClass(created, operation);
  }

  private Element element(TreePath path) {
    return sources.trees().getElement(path);
  }

  private TypeMirror type(ExpressionTree argument) {
    return sources.trees().getTypeMirror(new TreePath(getCurrentPath(), argument));
  }

  private String constant(ExpressionTree argument) {
    return argument instanceof LiteralTree literal
        ? String.valueOf(literal.getValue())
        : String.valueOf(
            ((VariableElement) element(new TreePath(getCurrentPath(), argument)))
                .getConstantValue());
  }

  // Only methods of endpoints: the others do not see the request.
  private void follow(Element method, ObjectNode operation) {
    TreePath source = sources.trees().getPath(method);
    if (source != null
        && method.getKind() == ElementKind.METHOD
        && method.getEnclosingElement().toString().startsWith(ApiSources.ENDPOINTS)
        && visited.add(method)) {
      new EndpointScanner(sources, schemas, visited).scan(source, operation);
    }
  }

  private void parameter(
      String place, ExpressionTree name, ObjectNode schema, ObjectNode operation) {
    operation
        .withArray("/parameters")
        .addObject()
        .put("name", constant(name))
        .put("in", place)
        .put("required", true)
        .set("schema", schema);
  }

  private void query(TypeMirror type, ObjectNode operation) {
    ObjectNode parameters = StrictJson.mapper().createObjectNode();
    schemas.properties((TypeElement) ((DeclaredType) type).asElement(), parameters);
    for (var parameter : parameters.path("properties").properties()) {
      ObjectNode schema = (ObjectNode) parameter.getValue();
      ObjectNode added =
          operation
              .withArray("/parameters")
              .addObject()
              .put("name", parameter.getKey())
              .put("in", "query");
      if (schema.has("description")) {
        added.set("description", schema.remove("description"));
      }
      added.set("schema", schema);
    }
  }

  void body(TypeMirror type, ObjectNode operation) {
    ObjectNode body = operation.putObject("requestBody");
    ObjectNode schema = schemas.of(type);
    String name = schema.path("$ref").asText();
    ObjectNode fields = schemas.named().get(name.substring(name.lastIndexOf('/') + 1));
    body.put("required", fields.has("required"));
    body.withObject("/content").withObject(JSON).set("schema", schema);
  }

  private void text(ExpressionTree mediaType, ObjectNode operation) {
    String type = constant(mediaType).split(";", 2)[0];
    answer(200, type, schema(type.equals(JSON) ? "object" : "string"), operation);
  }

  private void answer(int status, TypeMirror type, ObjectNode operation) {
    boolean isEmpty = type.toString().startsWith("java.util.Map");
    answer(status, JSON, isEmpty ? empty() : schemas.of(type), operation);
  }

  private ObjectNode empty() {
    return schemas.of(sources.type(Empty.class.getName()).asType());
  }

  private static ObjectNode schema(String type) {
    return StrictJson.mapper().createObjectNode().put("type", type);
  }

  private static void answer(
      int status, String mediaType, ObjectNode schema, ObjectNode operation) {
    ObjectNode answer =
        operation
            .withObjectProperty("responses")
            .withObjectProperty(String.valueOf(status))
            .put(
                "description",
                status == 202 ? "Accepted. The work continues in the background." : "Done.");
    answer.putObject("content").putObject(mediaType).set("schema", schema);
  }
}
