package io.sealift.coordinator.api.openapi;

import com.sun.source.doctree.DocCommentTree;
import com.sun.source.doctree.DocTree;
import com.sun.source.doctree.LinkTree;
import com.sun.source.doctree.LiteralTree;
import com.sun.source.doctree.ParamTree;
import com.sun.source.doctree.TextTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.util.DocTrees;
import com.sun.source.util.JavacTask;
import io.sealift.coordinator.Coordinator;
import io.sealift.protocol.api.ImageStatus;
import java.io.File;
import java.io.IOException;
import java.net.JarURLConnection;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.lang.model.element.Element;
import javax.lang.model.element.TypeElement;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** The sources of the REST API with their types and their documentation. */
final class ApiSources {
  static final String ENDPOINTS = "io.sealift.coordinator.api.rest";

  private final JavacTask task;
  private final List<CompilationUnitTree> units = new ArrayList<>();

  private ApiSources(JavacTask task) throws IOException {
    this.task = task;
    task.parse().forEach(units::add);
  }

  /** Compiles the endpoints, and all types that they use. */
  static ApiSources read(Path repository) throws IOException {
    Path coordinator = repository.resolve("coordinator/src/main/java");
    Path common = repository.resolve("common/src/main/java");
    DiagnosticCollector<JavaFileObject> problems = new DiagnosticCollector<>();
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    StandardJavaFileManager files = compiler.getStandardFileManager(problems, null, null);
    List<String> options =
        List.of(
            "-proc:none",
            "-Xprefer:source",
            "-sourcepath",
            coordinator + File.pathSeparator + common,
            "-classpath",
            libraries());
    try (Stream<Path> endpoints = Files.list(coordinator.resolve(ENDPOINTS.replace('.', '/')))) {
      ApiSources sources =
          new ApiSources(
              (JavacTask)
                  compiler.getTask(
                      null,
                      files,
                      problems,
                      options,
                      null,
                      files.getJavaFileObjectsFromPaths(endpoints.sorted().toList())));
      sources.task.analyze().forEach(type -> {});
      List<String> errors =
          problems.getDiagnostics().stream()
              .filter(problem -> problem.getKind() == Diagnostic.Kind.ERROR)
              .map(Object::toString)
              .toList();
      if (!errors.isEmpty()) {
        throw new IllegalStateException("the sources do not compile: " + errors);
      }
      return sources;
    }
  }

  // A test runner may hide the class path from the system property.
  private static String libraries() throws IOException {
    List<String> archives = new ArrayList<>();
    ClassLoader loader = ApiSources.class.getClassLoader();
    for (URL manifest : Collections.list(loader.getResources("META-INF/MANIFEST.MF"))) {
      if (manifest.openConnection() instanceof JarURLConnection archive) {
        archives.add(Path.of(URI.create(archive.getJarFileURL().toString())).toString());
      }
    }
    // The generated builders of records are not among the sources.
    for (Class<?> ofModule : List.of(Coordinator.class, ImageStatus.class)) {
      URL classes = ofModule.getProtectionDomain().getCodeSource().getLocation();
      archives.add(Path.of(URI.create(classes.toString())).toString());
    }
    return String.join(File.pathSeparator, archives);
  }

  List<CompilationUnitTree> units() {
    return units;
  }

  DocTrees trees() {
    return DocTrees.instance(task);
  }

  TypeElement type(String name) {
    return task.getElements().getTypeElement(name);
  }

  /** The documentation of a type, a method or a constant. Empty if there is none. */
  String description(Element element) {
    DocCommentTree comment = trees().getDocCommentTree(element);
    return comment == null ? "" : text(comment.getFullBody());
  }

  /** The documentation of a record's component. Empty if there is none. */
  String description(Element type, String component) {
    DocCommentTree comment = trees().getDocCommentTree(type);
    return comment == null
        ? ""
        : comment.getBlockTags().stream()
            .filter(tag -> tag instanceof ParamTree)
            .map(tag -> (ParamTree) tag)
            .filter(parameter -> parameter.getName().getName().contentEquals(component))
            .map(parameter -> text(parameter.getDescription()))
            .findFirst()
            .orElse("");
  }

  /** Returns sentences in Markdown. */
  private static String text(List<? extends DocTree> parts) {
    String text =
        parts.stream().map(ApiSources::text).collect(Collectors.joining()).replaceAll("\\s+", " ");
    return text.isBlank() || text.endsWith(".") ? capitalized(text) : capitalized(text) + ".";
  }

  private static String text(DocTree part) {
    if (part instanceof TextTree text) {
      return text.getBody();
    }
    if (part instanceof LiteralTree literal) {
      return "`" + literal.getBody().getBody().strip() + "`";
    }
    if (part instanceof LinkTree link) {
      String target = link.getReference().getSignature();
      return "`" + target.substring(target.lastIndexOf('.') + 1).replace("#", "") + "`";
    }
    return part.getKind() == DocTree.Kind.START_ELEMENT ? " " : part.toString();
  }

  private static String capitalized(String text) {
    return text.isEmpty() ? "" : Character.toUpperCase(text.charAt(0)) + text.substring(1);
  }
}
