package com.example.orders;

import org.springframework.http.HttpStatus;
import org.springframework.util.StringUtils;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

import java.util.List;

@RestController
class OrderController {

    record NewOrder(String item, int quantity) {}

    private final OrderService orders;
    private final Shipping shipping;

    OrderController(OrderService orders, Shipping shipping) {
        this.orders = orders;
        this.shipping = shipping;
    }

    @PostMapping("/orders")
    @ResponseStatus(HttpStatus.CREATED)
    OrderPlaced place(@RequestBody NewOrder order) {
        if (!StringUtils.hasText(order.item()) || order.quantity() < 1) {
            throw new ResponseStatusException(
                    HttpStatus.BAD_REQUEST, "An order needs an item and a positive quantity.");
        }
        return orders.place(order.item(), order.quantity());
    }

    @GetMapping("/shipments")
    List<Shipping.Shipment> shipments() {
        return shipping.latest();
    }
}
