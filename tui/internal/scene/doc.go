// Package scene defines the data that the dashboard shows: a snapshot of the cluster, its sessions
// and the script, already formatted as text. Package drive builds a scene without knowing widths or
// colours, and package screen paints it without access to the engine.
//
//	drive ──▶ Scene ──▶ screen ──▶ lines of text
//
// A step is what one key press or typed line has run. A card is the box that shows one node. A Tone
// selects a colour, and a field named Words is text for people. Transaction 0 stands for none.
//
// Every list is bounded, and a field beside it (Hidden, Before) counts the omitted items. Changed
// marks what the last step changed. All user text is escaped and safe to print.
//
// This package serves only the dashboard. Its exported names are public API and will not change,
// but new programs should not import it.
package scene
