<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN" "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- Limits and rules that the formatter and the compiler do not know. Layout is the formatter's alone. -->
<module name="Checker">
  <property name="charset" value="UTF-8"/>
  <property name="severity" value="error"/>
  <property name="fileExtensions" value="java"/>

  <module name="SuppressWarningsFilter"/>
  <module name="SuppressionFilter">
    <property name="file" value="${config_loc}/checkstyle-suppressions.xml"/>
  </module>

  <module name="RegexpOnFilename">
    <property name="id" value="bannedName"/>
    <property name="fileNamePattern" value="(Util|Utils|Helper|Manager|Impl)\.java$"/>
    <message key="regexp.filename.match" value="The name says nothing: name the noun that the code belongs to, not Utils, Helper, Manager or Impl."/>
  </module>

  <module name="TreeWalker">
    <module name="SuppressWarningsHolder"/>
    <!-- Counts statements and declarations, so that comments, imports and wrapped lines cost nothing. -->
    <module name="JavaNCSS">
      <property name="id" value="productSize"/>
      <property name="methodMaximum" value="50"/>
      <property name="classMaximum" value="200"/>
      <property name="recordMaximum" value="200"/>
      <!-- The limit for a file would count its imports. -->
      <property name="fileMaximum" value="2147483647"/>
    </module>
    <module name="JavaNCSS">
      <property name="id" value="testSize"/>
      <property name="methodMaximum" value="60"/>
      <property name="classMaximum" value="300"/>
      <property name="recordMaximum" value="300"/>
      <property name="fileMaximum" value="2147483647"/>
    </module>
    <!-- Records are values: their components are not counted. -->
    <module name="ParameterNumber">
      <property name="max" value="6"/>
      <property name="ignoreOverriddenMethods" value="true"/>
    </module>
    <module name="MissingJavadocType">
      <property name="id" value="missingJavadocType"/>
      <property name="scope" value="protected"/>
    </module>
    <module name="SummaryJavadoc">
      <property name="id" value="javadocSentence"/>
    </module>
    <module name="IllegalCatch">
      <property name="illegalClassNames" value="Exception,RuntimeException,Throwable,Error,java.lang.Exception,java.lang.RuntimeException,java.lang.Throwable,java.lang.Error"/>
    </module>
    <module name="AvoidStarImport"/>
    <module name="UnusedImports"/>
    <module name="OneTopLevelClass"/>
    <module name="HideUtilityClassConstructor"/>
    <module name="EqualsHashCode"/>
    <module name="RegexpSinglelineJava">
      <property name="id" value="fluentLogging"/>
      <property name="format" value="LOGGER\s*\.\s*(trace|debug|info|warn|error)\("/>
      <property name="ignoreComments" value="true"/>
      <property name="message" value="Log with the fluent API: LOGGER.atInfo().addKeyValue(name, value).log(constant)."/>
    </module>
    <module name="RegexpSinglelineJava">
      <property name="id" value="constantLogMessage"/>
      <property name="format" value="\.log\((?!&quot;[^&quot;]*&quot;\s*\))(?=.*(&quot;\s*\+|\+\s*&quot;|\.formatted\(|String\.format\())"/>
      <property name="ignoreComments" value="true"/>
      <property name="message" value="A log message is constant; what varies goes into addKeyValue."/>
    </module>
    <module name="RegexpSinglelineJava">
      <property name="id" value="standardStreams"/>
      <property name="format" value="System\.(out|err)\b|\.printStackTrace\("/>
      <property name="ignoreComments" value="true"/>
      <property name="message" value="Only the command line writes to the standard streams; everything else logs."/>
    </module>
    <module name="RegexpSinglelineJava">
      <property name="id" value="sleepInTest"/>
      <property name="format" value="Thread\.sleep\(|TimeUnit\.[A-Z]+\.sleep\("/>
      <property name="ignoreComments" value="true"/>
      <property name="message" value="A test waits for what it expects, or moves its own clock; it does not sleep."/>
    </module>
    <module name="RegexpSinglelineJava">
      <property name="id" value="skippedTest"/>
      <property name="format" value="\borg\.(junit|assertj|opentest4j)\..*(Assumptions|Disabled|Enabled(?!OnOs)|ExecutionCondition|TestAborted)"/>
      <property name="message" value="Never switch a test off. If it needs a program or a right, call Prerequisites."/>
    </module>
    <module name="RegexpSinglelineJava">
      <property name="id" value="knownTag"/>
      <property name="format" value="^ *@Tag\((?!&quot;(quick|gate|measurement|shared|alone|containers)&quot;)"/>
      <property name="message" value="The build does not know this tag. CONTRIBUTING.md lists the tiers."/>
    </module>
    <module name="RegexpSinglelineJava">
      <property name="id" value="todoNamesIssue"/>
      <property name="format" value="\b(TODO|FIXME|XXX)\b(?!\(#\d+\))"/>
      <property name="message" value="Write TODO(#issue), or do it now."/>
    </module>
  </module>
</module>
