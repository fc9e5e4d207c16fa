//! The ports of Services and ServiceEntries, and the protocols that Istio takes them to speak.

use super::hosts::Host;
use super::objects::first;
use crate::container::Address;
use crate::value::Value;

/// What is spoken on a port.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Protocol {
    Unknown,
    Http,
    /// Also gRPC. One connection carries many requests.
    Http2,
    /// A proxy sees only connections, so it cannot retry requests.
    Tcp,
}

pub fn number(value: &Value) -> Option<u16> {
    value.text().parse().ok()
}

fn declared<'a>(host: &Host<'a>) -> &'a [Value<'a>] {
    host.service.map_or(&[], |service| service.at("spec.ports").items())
}

fn number_of(port: &Value) -> Option<u16> {
    number(port.get("port")).or(number(port.get("number")))
}

/// The port of a host that has one.
pub fn only(host: &Host) -> Option<u16> {
    if let [port] = declared(host) { number_of(port) } else { None }
}

/// The port that an address leads to.
pub fn of_address(host: &Host, address: &Address) -> Option<u16> {
    address.port.or(only(host)).or(match address.scheme.as_str() {
        "http" => Some(80),
        "https" => Some(443),
        _ => None,
    })
}

/// A port states its protocol, or else has it at the start of its name.
pub fn protocol(host: &Host, number: Option<u16>) -> Protocol {
    let Some(port) = declared(host).iter().find(|port| number_of(port) == number) else {
        return Protocol::Unknown;
    };
    // The `protocol` of a Service is that of the transport.
    let is_entry = host.service.is_some_and(|service| service.kind == "ServiceEntry");
    let stated = port.get(if is_entry { "protocol" } else { "appProtocol" }).text();
    let name = first(&[stated, port.get("name").text()]).to_ascii_lowercase();
    match name.split('-').next().unwrap_or_default() {
        "http" => Protocol::Http,
        "grpc" | "http2" | "kubernetes.io/h2c" => Protocol::Http2,
        "tcp" | "tls" | "https" | "mongo" | "mysql" | "redis" => Protocol::Tcp,
        _ => Protocol::Unknown,
    }
}
