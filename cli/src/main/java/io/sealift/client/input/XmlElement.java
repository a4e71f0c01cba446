package io.sealift.client.input;

import io.sealift.client.format.ImageRefusedException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.xml.parsers.ParserConfigurationException;
import javax.xml.parsers.SAXParserFactory;
import org.xml.sax.Attributes;
import org.xml.sax.SAXException;
import org.xml.sax.helpers.DefaultHandler;

/**
 * An element of an untrusted XML file. Namespaces are stripped from all names, because each OVF
 * version uses different namespaces.
 *
 * @param parent the name of the element around it
 */
record XmlElement(String parent, String name, Map<String, String> attributes, StringBuilder text) {
  private static final int MAX_ELEMENTS = 100_000;

  Optional<String> attribute(String key) {
    return Optional.ofNullable(attributes.get(key))
        .map(String::strip)
        .filter(value -> !value.isEmpty());
  }

  /**
   * Parses XML into a flat list of all elements, in document order. Refuses a {@code DOCTYPE}
   * declaration, which rules out XXE and entity expansion attacks.
   */
  static List<XmlElement> parse(byte[] xml) throws ImageRefusedException {
    Collector collector = new Collector();
    try {
      SAXParserFactory factory = SAXParserFactory.newDefaultNSInstance();
      factory.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
      factory.newSAXParser().parse(new ByteArrayInputStream(xml), collector);
      return collector.elements;
    } catch (SAXException | IOException e) {
      throw new ImageRefusedException("its OVF file cannot be read: " + e.getMessage());
    } catch (ParserConfigurationException e) {
      throw new IllegalStateException(e);
    }
  }

  private static final class Collector extends DefaultHandler {
    private final List<XmlElement> elements = new ArrayList<>();
    private final Deque<XmlElement> openElements = new ArrayDeque<>();

    @Override
    public void startElement(
        String uri, String name, String qualifiedName, Attributes saxAttributes)
        throws SAXException {
      if (elements.size() == MAX_ELEMENTS) {
        throw new SAXException("it has too many elements");
      }
      Map<String, String> attributes = new HashMap<>();
      for (int i = 0; i < saxAttributes.getLength(); i++) {
        // If two attributes share a local name, prefer the element's own namespace to a vendor's.
        if (saxAttributes.getURI(i).equals(uri)
            || !attributes.containsKey(saxAttributes.getLocalName(i))) {
          attributes.put(saxAttributes.getLocalName(i), saxAttributes.getValue(i));
        }
      }
      openElements.push(
          new XmlElement(
              openElements.isEmpty() ? "" : openElements.element().name(),
              name,
              attributes,
              new StringBuilder()));
      elements.add(openElements.element());
    }

    @Override
    public void characters(char[] characters, int start, int length) {
      openElements.element().text().append(characters, start, length);
    }

    @Override
    public void endElement(String uri, String name, String qualifiedName) {
      openElements.pop();
    }
  }
}
